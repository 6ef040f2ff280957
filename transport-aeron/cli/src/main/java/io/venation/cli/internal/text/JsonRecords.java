package io.venation.cli.internal.text;

import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.jr.ob.JacksonJrExtension;
import tools.jackson.jr.ob.api.ExtensionContext;
import tools.jackson.jr.ob.api.ReaderWriterModifier;
import tools.jackson.jr.ob.api.ReaderWriterProvider;
import tools.jackson.jr.ob.api.ValueReader;
import tools.jackson.jr.ob.api.ValueWriter;
import tools.jackson.jr.ob.impl.BeanPropertyIntrospector;
import tools.jackson.jr.ob.impl.BeanPropertyWriter;
import tools.jackson.jr.ob.impl.JSONReader;
import tools.jackson.jr.ob.impl.JSONWriter;
import tools.jackson.jr.ob.impl.POJODefinition;

/** Adds the rules of {@link Json} to jackson-jr. Jackson's databind has them, but delays the start of each command. */
final class JsonRecords extends JacksonJrExtension {
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(final Class<?> type) {
            final List<Field> fields = new ArrayList<>();
            for (final RecordComponent component : type.getRecordComponents()) {
                final Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                fields.add(new Field(
                        new BeanPropertyWriter(0, name(component), null, accessor),
                        component.isAnnotationPresent(Json.Inline.class)));
            }
            return fields;
        }
    };

    private record Field(BeanPropertyWriter property, boolean isInline) {}

    @Override
    protected void register(final ExtensionContext context) {
        context.insertProvider(new ReaderWriterProvider() {
            @Override
            public ValueWriter findValueWriter(final JSONWriter writer, final Class<?> type) {
                return isText(type) || Enum.class.isAssignableFrom(type) || type.isRecord() ? new Writer(type) : null;
            }

            @Override
            public ValueReader findValueReader(final JSONReader reader, final Class<?> type) {
                return type == NodeId.class ? new NodeIdReader() : null;
            }
        });
        context.insertModifier(new ReaderWriterModifier() {
            @Override
            public POJODefinition pojoDefinitionForDeserialization(final JSONReader reader, final Class<?> type) {
                if (!type.isRecord()) {
                    return null;
                }
                final List<POJODefinition.Prop> properties = new ArrayList<>();
                for (final RecordComponent part : type.getRecordComponents()) {
                    properties.add(new POJODefinition.Prop(name(part), part.getName(), null, null, null, null, null));
                }
                return BeanPropertyIntrospector.instance()
                        .pojoDefinitionForDeserialization(reader, type)
                        .withProperties(properties);
            }
        });
    }

    private static boolean isText(final Class<?> type) {
        return type == Digest.class || type == NodeId.class || type == Instant.class;
    }

    private static String name(final RecordComponent component) {
        final Json.Name name = component.getAnnotation(Json.Name.class);
        return name != null
                ? name.value()
                : component
                        .getName()
                        .replaceAll("[A-Z]", "_$0")
                        .replaceFirst("^is_", "")
                        .toLowerCase(Locale.ROOT);
    }

    private static final class NodeIdReader extends ValueReader {
        NodeIdReader() {
            super(NodeId.class);
        }

        @Override
        public Object read(final JSONReader reader, final JsonParser in) {
            return NodeId.parse(in.getString());
        }
    }

    /** Writes the types that Jackson does not know, or names in another way. */
    private record Writer(Class<?> valueType) implements ValueWriter {
        @Override
        public void writeValue(final JSONWriter writer, final JsonGenerator out, final Object value) {
            if (isText(valueType)) {
                out.writeString(value.toString());
            } else if (value instanceof final Enum<?> constant) {
                out.writeString(constant.name().toLowerCase(Locale.ROOT));
            } else {
                out.writeStartObject();
                writeFields(writer, out, value);
                out.writeEndObject();
            }
        }

        private static void writeFields(final JSONWriter writer, final JsonGenerator out, final Object object) {
            if (object instanceof final Record record) {
                for (final Field field : FIELDS.get(record.getClass())) {
                    final Object value = field.property.getValueFor(record);
                    if (field.isInline) {
                        writeFields(writer, out, value);
                    } else if (value != null) {
                        out.writeName(field.property.name);
                        writer.writeValue(value);
                    }
                }
            } else if (object instanceof final List<?> parts) {
                for (final Object part : parts) {
                    writeFields(writer, out, part);
                }
            } else if (object != null) {
                for (final Map.Entry<?, ?> entry : ((Map<?, ?>) object).entrySet()) {
                    if (entry.getValue() != null) {
                        out.writeName(entry.getKey().toString());
                        writer.writeValue(entry.getValue());
                    }
                }
            }
        }
    }
}
