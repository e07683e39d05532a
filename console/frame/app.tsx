/** The page: header, the screen that the URL names, and the time bar. */

import { useErrorBoundary, useLayoutEffect } from "preact/hooks";
import { Empty, Heading } from "../parts/layout.tsx";
import { ReferenceScreen } from "../reference/reference.tsx";
import { BrokerScreen, BrokersScreen } from "../screens/brokers.tsx";
import { ClustersScreen } from "../screens/clusters.tsx";
import { CompareScreen } from "../screens/compare.tsx";
import { LogScreen } from "../screens/log.tsx";
import { NowScreen } from "../screens/now.tsx";
import { TopicScreen } from "../screens/topic.tsx";
import { TopicsScreen } from "../screens/topics.tsx";
import { TourScreen } from "../screens/tour.tsx";
import { WhyScreen } from "../screens/why.tsx";
import { atOffset, href, path } from "../state/location.ts";
import { followLogEnd } from "../state/log-end.ts";
import { phase } from "../state/session.ts";
import { followVoters, isPaused, isStale } from "../state/voters.ts";
import { AddressGuard } from "./address-guard.tsx";
import { Entrance } from "./entrance.tsx";
import { Header, ListHeader } from "./header.tsx";
import {
  FaultNotice,
  MomentGuard,
  OutageNotice,
  PausedNotice,
  ReadReplicaNotice,
} from "./notices.tsx";
import { Settings } from "./shortcuts.tsx";
import { TimeBar } from "./time-bar.tsx";

/** `workers/gateway/entry/serve-console.ts` serves the page at the same paths. */
const SCREENS = new Map([
  ["/", NowScreen],
  ["/log", LogScreen],
  ["/topics", TopicsScreen],
  ["/brokers", BrokersScreen],
  ["/compare", CompareScreen],
  ["/tour", TourScreen],
]);

export function App() {
  const isReference = path.value === "/docs";
  const showsCluster = phase.value === "ready" && !isReference;
  const isPast = showsCluster && atOffset.value !== undefined;
  const isGrey = isStale.value && !isReference && phase.value !== "sign-in";
  return (
    <div class={`page${isPast ? " past" : ""}${isGrey ? " stale" : ""}`}>
      <Header />
      <main tabIndex={-1}>
        {isGrey && isPaused.value && <PausedNotice />}
        {isReference && (
          <AddressGuard>
            <ReferenceScreen />
          </AddressGuard>
        )}
        {showsCluster ? <Cluster /> : !isReference && <Entrance />}
      </main>
      {showsCluster && <TimeBar />}
      <Settings />
    </div>
  );
}

/** The page with the clusters of a deployment. */
export function ListApp() {
  return (
    <div class="page">
      <ListHeader />
      <main tabIndex={-1}>{phase.value === "ready" ? <ClustersScreen /> : <Entrance />}</main>
    </div>
  );
}

function Cluster() {
  useLayoutEffect(followVoters, []);
  useLayoutEffect(followLogEnd, []);
  return (
    <>
      <ReadReplicaNotice />
      <OutageNotice />
      <FaultNotice />
      <AddressGuard>
        <MomentGuard>
          <Screen key={path.value} pathname={path.value.replace(/(?<=.)\/$/, "")} />
        </MomentGuard>
      </AddressGuard>
    </>
  );
}

function Screen({ pathname }: { pathname: string }) {
  const [error] = useErrorBoundary((thrown) => reportError(thrown));
  if (error)
    return (
      <Empty title="This screen has failed. Reload the page, and report the error if it stays.">
        <code>{String(error)}</code>
      </Empty>
    );
  const Fixed = SCREENS.get(pathname);
  if (Fixed !== undefined) return <Fixed />;
  const [, topic, partition] = /^\/topics\/([\w.-]+)(?:\/(\d+))?$/.exec(pathname) ?? [];
  if (topic !== undefined)
    return partition === undefined ? (
      <TopicScreen name={topic} />
    ) : (
      <WhyScreen topic={topic} index={Number(partition)} />
    );
  const [, broker] = /^\/brokers\/(\d+)$/.exec(pathname) ?? [];
  if (broker !== undefined) return <BrokerScreen id={Number(broker)} />;
  return (
    <Heading
      title="Page not found"
      about={
        <>
          This address names no topic, partition or broker. <a href={href("/")}>Go to the status</a>
        </>
      }
    />
  );
}
