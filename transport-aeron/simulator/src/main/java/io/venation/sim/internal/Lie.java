package io.venation.sim.internal;

import io.venation.node.internal.Message;
import io.venation.node.internal.Payload;
import io.venation.receipt.Digest;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Changes messages of any protocol, like a node that an attacker has taken over. */
final class Lie {
    /** Reads the fields of a record, and creates others. Java takes long to find out how. */
    private record Shape(List<Method> accessors, Constructor<?> constructor) {
        static Shape of(final Class<?> type) {
            final RecordComponent[] components = type.getRecordComponents();
            final List<Method> accessors =
                    Stream.of(components).map(RecordComponent::getAccessor).toList();
            accessors.forEach(accessor -> accessor.setAccessible(true));
            try {
                final Constructor<?> constructor = type.getDeclaredConstructor(
                        Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                return new Shape(accessors, constructor);
            } catch (final NoSuchMethodException e) {
                throw new IllegalStateException(e); // each record has it
            }
        }
    }

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(final Class<?> type) {
            return Shape.of(type);
        }
    };

    private Lie() {}

    /** Returns the message, a changed one, or null to send none. */
    static Message about(final Message message, final SplittableRandom random, final List<SimulatedNode> nodes) {
        return switch (random.nextInt(8)) {
            case 0 -> null;
            case 1, 2 -> (Message) change(message, random, nodes);
            default -> message;
        };
    }

    private static Object change(final Object value, final SplittableRandom random, final List<SimulatedNode> nodes) {
        return switch (value) {
            case null -> null;
            case final Digest digest ->
                random.nextBoolean()
                        ? nodes.get(random.nextInt(nodes.size())).id
                        : new Digest(random.nextLong(), digest.word1(), digest.word2(), digest.word3());
            case final Long number -> random.nextBoolean() ? number + random.nextInt(-2, 3) : random.nextLong();
            case final Integer number -> random.nextBoolean() ? number + random.nextInt(-2, 3) : random.nextInt();
            case final Boolean truth -> !truth;
            case final Enum<?> constant -> {
                final Object[] all = constant.getDeclaringClass().getEnumConstants();
                yield all[random.nextInt(all.length)];
            }
            case final List<?> list -> changeList(list, random, nodes);
            case final Payload _ -> Payload.of((byte) random.nextInt());
            case final Record message -> changeRecord(message, random, nodes);
            default -> value;
        };
    }

    private static List<?> changeList(
            final List<?> list, final SplittableRandom random, final List<SimulatedNode> nodes) {
        if (list.isEmpty()) {
            return list;
        }
        final List<Object> changed = new ArrayList<>(list);
        final int index = random.nextInt(list.size());
        if (random.nextBoolean()) {
            changed.remove(index);
        } else {
            changed.set(index, change(list.get(index), random, nodes));
        }
        return changed;
    }

    /** Changes one field. If the record refuses the new value, it stays as it is. */
    private static Record changeRecord(
            final Record message, final SplittableRandom random, final List<SimulatedNode> nodes) {
        final Shape shape = SHAPES.get(message.getClass());
        final Object[] values = new Object[shape.accessors.size()];
        if (values.length == 0) {
            return message;
        }
        final int changed = random.nextInt(values.length);
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] = shape.accessors.get(i).invoke(message);
            }
            values[changed] = change(values[changed], random, nodes);
            return (Record) shape.constructor.newInstance(values);
        } catch (final ReflectiveOperationException | IllegalArgumentException e) {
            return message;
        }
    }
}
