/*
 * Prints what the classes and resources of a Kafka release define, as one JSON object: schemas, APIs, errors, feature levels, configs
 * and texts. See test/kafka/recording/definitions.ts.
 */

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.zip.ZipFile;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.DynamicConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

public final class ReleaseFacts {
    private static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);
    private static final ToolProvider JAVAP = ToolProvider.findFirst("javap").orElseThrow();
    private static final Pattern STRING_CONSTANT = Pattern.compile("= String +#\\d+ +// (.*)");
    /** The classes that decide on requests to a controller. */
    private static final Pattern CONTROLLER_CLASS = Pattern.compile(
        ".*kafka/(controller/|metadata/(authorizer|placement)/|raft/(KafkaRaftClient|internals/\\w+Handler)"
            + "|server/(ControllerApis|ControllerConfigurationValidator|ConfigHelper|AuthHelper))[\\w$]*\\.class");

    public static void main(String[] args) throws Exception {
        ObjectNode facts = JSON.createObjectNode();
        addJarContents(facts.putArray("schemas"), facts.putArray("texts"));
        addApis(facts.putArray("apis"));
        ArrayNode errors = facts.putArray("errors");
        for (Errors error : Errors.values()) errors.addObject().put("name", error.name()).put("code", error.code());
        addLevels(facts.putArray("levels"));
        addFeatures(facts.putArray("features"));
        addConfigs(facts.putArray("configs"));
        System.out.println(facts);
    }

    private static void addJarContents(ArrayNode schemas, ArrayNode texts) throws Exception {
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            boolean hasSchemas = new File(path).getName().matches("kafka-(clients|metadata)-.*");
            try (ZipFile jar = new ZipFile(path)) {
                for (var entry : Collections.list(jar.entries())) {
                    String name = entry.getName();
                    if (hasSchemas && name.matches("common/.*\\.json")) schemas.add(JSON.readTree(jar.getInputStream(entry)));
                    if (CONTROLLER_CLASS.matcher(name).matches()) addTexts(texts, path, name);
                }
            }
        }
    }

    /** The string constants of a class, as javap prints them. */
    private static void addTexts(ArrayNode texts, String jar, String file) {
        StringWriter listing = new StringWriter();
        PrintWriter out = new PrintWriter(listing);
        if (JAVAP.run(out, out, "-verbose", "jar:" + new File(jar).toURI() + "!/" + file) != 0) throw new IllegalStateException(listing.toString());
        String source = file.replaceAll(".*/|[$.].*", "");
        STRING_CONSTANT.matcher(listing.toString()).results().forEach(text -> texts.addObject().put("source", source).put("text", text.group(1)));
    }

    /** Leaves out unstable versions, which a controller does not serve by default. */
    private static void addApis(ArrayNode apis) {
        for (ApiKeys api : ApiKeys.controllerApis()) {
            short max = api.latestVersion(false);
            if (max < api.oldestVersion()) continue;
            apis.addObject().put("key", api.id).put("name", api.name).put("min", api.oldestVersion()).put("max", max)
                .put("reqHeaderAtMax", api.requestHeaderVersion(max)).put("respHeaderAtMax", api.responseHeaderVersion(max))
                .put("forwardable", api.forwardable);
        }
    }

    /** Calls every getter of a level, so that a new one such as isCidrAclSupported appears without a change here. */
    private static void addLevels(ArrayNode levels) throws Exception {
        for (MetadataVersion level : MetadataVersion.VERSIONS) {
            if (!level.isProduction()) continue;
            Map<String, Object> getters = new TreeMap<>();
            for (Method method : MetadataVersion.class.getDeclaredMethods()) {
                boolean isGetter = method.getModifiers() == Modifier.PUBLIC && method.getParameterCount() == 0;
                if (!isGetter || !method.getReturnType().isPrimitive()) continue;
                try {
                    getters.put(method.getName(), method.invoke(level));
                } catch (InvocationTargetException unsupported) {
                    // This level does not write the record whose version the getter returns.
                }
            }
            levels.addObject().put("name", level.version()).setAll((ObjectNode) JSON.valueToTree(getters));
        }
    }

    private static void addFeatures(ArrayNode features) {
        for (Feature feature : Feature.PRODUCTION_FEATURES) {
            for (var level : feature.featureVersions()) {
                if (!feature.isProductionReady(level.featureLevel())) continue;
                features.addObject().put("name", feature.featureName()).put("level", level.featureLevel())
                    .putPOJO("dependencies", new TreeMap<>(level.dependencies()));
            }
        }
    }

    private static void addConfigs(ArrayNode configs) {
        for (var key : LogConfig.configKeys().values()) {
            var synonyms = ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(key.name, List.of());
            addConfig(configs, "topic", key).putPOJO("synonyms", synonyms.stream().map(synonym -> synonym.name()).toList());
        }
        for (var key : GroupConfig.CONFIG_DEF.configKeys().values()) {
            addConfig(configs, "group", key).putPOJO("synonyms", GroupConfig.ALL_GROUP_CONFIG_SYNONYMS.get(key.name).stream().toList());
        }
        for (var key : ClientMetricsConfigs.configDef().configKeys().values()) addConfig(configs, "client-metrics", key);
        Map<String, String> modes = DynamicBrokerConfig.dynamicConfigUpdateModes();
        Map<String, ConfigDef.ConfigKey> keys = new TreeMap<>(DynamicConfig.Broker.configKeys());
        keys.putAll(AbstractKafkaConfig.CONFIG_DEF.configKeys());
        for (var key : keys.values()) {
            boolean isProperty = AbstractKafkaConfig.CONFIG_DEF.names().contains(key.name);
            addConfig(configs, "broker", key).put("updateMode", isProperty ? modes.getOrDefault(key.name, "read-only") : "dynamic-only");
        }
    }

    private static ObjectNode addConfig(ArrayNode configs, String resource, ConfigDef.ConfigKey key) {
        ObjectNode config = configs.addObject().put("resource", resource).put("name", key.name).put("type", key.type.name());
        config.put("default", key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null);
        // A validator without a description prints its address, which differs in each run.
        if (key.validator != null) config.put("validator", key.validator.toString().replaceAll("(\\$\\$Lambda\\S*|@\\p{XDigit}+)", ""));
        if (key.internalConfig) config.put("internal", true);
        return config;
    }
}
