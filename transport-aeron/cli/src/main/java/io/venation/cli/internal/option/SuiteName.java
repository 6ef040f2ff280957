package io.venation.cli.internal.option;

import io.venation.hashing.DigestAlgorithm;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the value of {@code --suite}. */
public final class SuiteName implements ITypeConverter<DigestAlgorithm> {
    @Override
    public DigestAlgorithm convert(final String word) {
        return switch (word) {
            case "blake3" -> DigestAlgorithm.BLAKE3;
            case "sha3" -> DigestAlgorithm.SHA3_256;
            default -> throw new TypeConversionException("must be blake3 or sha3, not '" + word + "'");
        };
    }
}
