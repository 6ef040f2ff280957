package example;

import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Counts the words of the topic lines into the topic counts. The arguments are the broker and a folder for the state. */
final class WordCount {
    private WordCount() {}

    static void main(final String[] args) {
        final Properties settings = new Properties();
        settings.put("application.id", "words");
        settings.put("bootstrap.servers", args[0]);
        settings.put("state.dir", args[1]);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("commit.interval.ms", 500); // the default holds results back for 30 s
        final StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("lines")
                .flatMapValues(line -> List.of(line.split(" ")))
                .groupBy((_, word) -> word)
                .count()
                .toStream()
                .mapValues((word, count) -> word + "=" + count)
                .to("counts");
        final KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> streams.close(new KafkaStreams.CloseOptions().leaveGroup(true))));
        streams.start();
    }
}
