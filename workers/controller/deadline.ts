// The timer of a controller. A setTimeout fires at the deadline. The object's alarm only restarts the object after its
// process died; it is renewed while there is a deadline. Without a deadline there is no alarm, so that the platform can
// evict an idle controller.

const ALARM_INTERVAL_MS = 10_000;
/** Cloudflare bills each alarm as a request and a written row. There, peers and brokers start an object sooner anyway. */
const BILLED_ALARM_INTERVAL_MS = 60_000;
/** The time in which an alarm that has started the object fires. */
const DUE_ALARM_WAIT_MS = 1000;
// A setTimeout beyond 2^31 ms fires at once.
const MAX_TIMER_MS = 3_600_000;

/** Calls back at the node's next deadline. */
export class Deadline {
  readonly #storage: DurableObjectStorage;
  readonly #now: () => number;
  readonly #onDue: () => void;
  readonly #alarmIntervalMs: number;
  #deadlineMs = Number.POSITIVE_INFINITY;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #timerMs = Number.POSITIVE_INFINITY;
  // True until #restoreAlarm has looked: replacing an alarm that is about to fire would cancel it.
  #hasAlarm = true;

  /** `now` is the clock to which deadlines refer. */
  constructor(
    storage: DurableObjectStorage,
    now: () => number,
    onDue: () => void,
    isBilled: boolean,
  ) {
    this.#alarmIntervalMs = isBilled ? BILLED_ALARM_INTERVAL_MS : ALARM_INTERVAL_MS;
    this.#storage = storage;
    this.#now = now;
    this.#onDue = onDue;
    void this.#restoreAlarm();
  }

  /** Sets the deadline; Infinity clears it. */
  set(deadlineMs: number, nowMs: number): void {
    this.#deadlineMs = deadlineMs;
    if (deadlineMs === Number.POSITIVE_INFINITY) this.#stopTimer();
    // A timer is not moved to a later deadline: firing early and checking is cheaper. One that is due is not restarted either,
    // or a stream of events would keep it from firing.
    else if (Math.max(deadlineMs, nowMs) < this.#timerMs) this.#startTimer(nowMs);
    if (!this.#hasAlarm) this.#setAlarm();
  }

  /** Ends the timer and deletes the alarm. */
  close(): void {
    this.set(Number.POSITIVE_INFINITY, this.#now());
    void this.#storage.deleteAlarm();
  }

  /** Sets the next alarm if there is a deadline, and calls back if the timer was lost. */
  onAlarm(): void {
    this.#setAlarm();
    if (this.#now() >= this.#deadlineMs) this.#onDue();
  }

  #startTimer(nowMs: number): void {
    this.#stopTimer();
    const waitMs = Math.min(Math.max(this.#deadlineMs - nowMs, 0), MAX_TIMER_MS);
    this.#timerMs = nowMs + waitMs;
    this.#timer = setTimeout(() => this.#onTimer(this.#now()), waitMs);
  }

  #stopTimer(): void {
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#timerMs = Number.POSITIVE_INFINITY;
  }

  #onTimer(nowMs: number): void {
    this.#timer = undefined;
    this.#stopTimer();
    if (nowMs >= this.#deadlineMs) this.#onDue();
    else if (this.#deadlineMs !== Number.POSITIVE_INFINITY) this.#startTimer(nowMs);
  }

  async #restoreAlarm(): Promise<void> {
    const alarmMs = await this.#storage.getAlarm();
    if (alarmMs !== null && alarmMs <= Date.now()) await scheduler.wait(DUE_ALARM_WAIT_MS);
    // A stored alarm is no promise: a clock that was ahead may have set it, and a local host discards the list of alarms.
    this.#setAlarm();
  }

  /** Sets the alarm if there is a deadline. */
  #setAlarm(): void {
    this.#hasAlarm = this.#deadlineMs !== Number.POSITIVE_INFINITY;
    if (!this.#hasAlarm) return;
    // Far enough ahead: the platform drops an alarm that is set for the time of the running one. The output gate waits for
    // this write as for any other, and a failed write resets the object.
    void this.#storage.setAlarm(Date.now() + this.#alarmIntervalMs);
  }
}
