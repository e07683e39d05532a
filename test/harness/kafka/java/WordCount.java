/*
 * Counts the values of the topic "app-words" with Kafka Streams, exactly once. That needs a repartition topic, a changelog topic, and
 * the internal topics for offsets and transactions. Prints the counts when three values are counted.
 */

import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

public final class WordCount {
    /** Arguments: the address of the broker, and a folder for the state. */
    public static void main(String[] args) throws Exception {
        Properties properties = new Properties();
        properties.putAll(Map.of(
            "bootstrap.servers", args[0],
            "state.dir", args[1],
            "application.id", "app-count",
            "processing.guarantee", "exactly_once_v2",
            "statestore.cache.max.bytes", "0",
            "default.key.serde", Serdes.StringSerde.class,
            "default.value.serde", Serdes.StringSerde.class));
        Map<String, Long> counts = new ConcurrentSkipListMap<>();
        CountDownLatch counted = new CountDownLatch(3);
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("app-words")
            .groupBy((key, word) -> word)
            .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
            .toStream()
            .foreach((word, count) -> {
                counts.put(word, count);
                counted.countDown();
            });
        KafkaStreams streams = new KafkaStreams(builder.build(), properties);
        streams.start();
        counted.await();
        streams.close(Duration.ofSeconds(30));
        System.out.println(counts);
    }
}
