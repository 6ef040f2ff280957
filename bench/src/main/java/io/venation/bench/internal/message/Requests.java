package io.venation.bench.internal.message;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Serves {@code MemberProcesses.ask} in a child process. */
public final class Requests {
    /** Answers a line with a line. */
    @FunctionalInterface
    public interface Handler {
        String answer(String request) throws IOException, InterruptedException, ExecutionException;
    }

    private Requests() {}

    /** Reports that this process is ready, and answers requests until the parent has ended. */
    public static void serve(final Handler handler) throws IOException, InterruptedException, ExecutionException {
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        System.out.println("ready");
        for (String request = input.readLine(); request != null; request = input.readLine()) {
            System.out.println(handler.answer(request));
        }
    }

    public static double[] numbers(final String answer) {
        return Stream.of(answer.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
    }
}
