package harness;

import javassist.*;
import javassist.expr.*;

/** Writes copies of some of Apache's classes that call {@link Hooks}. The copies go first on the class path. */
public final class Patch {
    public static void main(String[] args) throws Exception {
        ClassPool pool = ClassPool.getDefault();
        java.util.List<CtClass> changed = new java.util.ArrayList<>();
        java.util.function.Function<String, CtClass> open = name -> {
            CtClass type = pool.getOrNull(name);
            changed.add(java.util.Objects.requireNonNull(type, name));
            return type;
        };

        CtClass server = open.apply("kafka.server.ControllerServer");
        server.getDeclaredConstructors()[0].insertAfter("harness.Hooks.created(this);");
        server.getDeclaredMethod("startup").insertBefore("harness.Hooks.starting(this);");
        server.getDeclaredMethod("startup").insertAfter("harness.Hooks.catchUp(this);");
        server.getDeclaredMethod("shutdown").insertAfter("harness.Hooks.stopped(this);", true);
        server.getDeclaredMethod("controller_$eq").insertBefore("$1 = harness.Hooks.controller(this, $1);");

        open.apply("org.apache.kafka.controller.QuorumController$Builder").getDeclaredConstructors()[0]
            .insertBefore("$1 = harness.Hooks.standbyId($1);");
        open.apply("kafka.server.ControllerRegistrationManager").getDeclaredMethod("start")
            .insertBefore("if (harness.Hooks.QUORATE) return;");
        open.apply("kafka.network.SocketServer").getDeclaredMethod("boundPort")
            .insertBefore("{ int port = harness.Hooks.port(this); if (port > 0) return port; }");

        open.apply("org.apache.kafka.raft.KafkaRaftClient").getDeclaredMethod("shutdown").insertBefore("harness.Hooks.raftStopped(this);");

        open.apply("org.apache.kafka.raft.QuorumConfig").getDeclaredMethod("autoJoin").insertBefore("if (harness.Hooks.QUORATE) return false;");
        open.apply("org.apache.kafka.common.test.TestKitNode").getDeclaredMethod("metadataDirectoryId")
            .insertAfter("$_ = harness.Hooks.directoryId(id(), $_);");

        CtClass raft = open.apply("kafka.raft.KafkaRaftManager");
        raft.getDeclaredConstructors()[0].insertBefore("{ $11 = harness.Hooks.voters($1, $11); $12 = harness.Hooks.bootstrap($1, $12); }");
        raft.getDeclaredMethod("buildRaftClient").instrument(new ExprEditor() {
            @Override public void edit(MethodCall call) throws CannotCompileException {
                if (call.getClassName().equals("java.util.OptionalInt")) call.replace("$_ = harness.Hooks.raftId(this.config, $1);");
            }
        });

        open.apply("kafka.utils.TestUtils$").getDeclaredMethod("ensureConsistentKRaftMetadata").insertBefore("harness.Hooks.catchUp($2);");
        for (CtMethod method : open.apply("org.apache.kafka.common.test.ClusterInstance").getDeclaredMethods("ensureConsistentMetadata"))
            if (method.getParameterTypes().length == 2) method.insertBefore("harness.Hooks.catchUpAll($2);");
        // It reads a metric of the observer, which can trail the brokers.
        open.apply("org.apache.kafka.server.UncleanLeaderElectionTest").getDeclaredMethod("getLeaderElectionCount")
            .insertBefore("harness.Hooks.catchUpEveryQuorum();");
        CtClass formatter = open.apply("org.apache.kafka.metadata.storage.Formatter");
        formatter.getDeclaredMethod("setScramArguments").insertBefore("harness.Hooks.scram($1);");
        formatter.getDeclaredMethod("setInitialControllers").insertBefore("harness.Hooks.initialControllers($1);");
        // That snapshot has the ports of Apache's controllers, and a broker can keep using one of them.
        formatter.getDeclaredMethod("writeDynamicQuorumSnapshot").insertBefore("if (harness.Hooks.QUORATE) return;");

        // These apply to the control runs too.
        open.apply("org.apache.kafka.common.test.junit.ClusterTestExtensions").getDeclaredMethod("provideTestTemplateInvocationContexts")
            .insertAfter("$_ = harness.Hooks.separateOnly($_);");
        open.apply("org.apache.kafka.common.test.TestKitNodes$Builder").getDeclaredMethod("setCombined").insertBefore("$1 = false;");
        open.apply("org.apache.kafka.server.ServerSocketFactory$KafkaServerSocketFactory").getDeclaredMethod("openServerSocket")
            .insertBefore("$2 = harness.Hooks.loopback($2);");
        open.apply("org.apache.kafka.test.TestSslUtils").getDeclaredMethod("generateKeyPair")
            .insertBefore("if ($1.equals(\"RSA\")) return harness.KeyPairs.next();");

        for (CtClass type : changed) type.writeFile(args[0]);
    }
}
