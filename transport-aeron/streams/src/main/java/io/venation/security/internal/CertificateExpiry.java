package io.venation.security.internal;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Decides when a certificate needs the operator. The usual tools renew it when a third of its life is left, so the warning comes later. */
public final class CertificateExpiry {
    private static final int PARTS_OF_LIFE = 6;
    private static final Duration LONGEST_NOTICE = Duration.ofDays(30);

    private CertificateExpiry() {}

    /** Returns a warning for each certificate that is not valid, or is in the last sixth and the last 30 days of its life. */
    public static List<String> warnings(final String place, final List<X509Certificate> chain, final Instant now) {
        return chain.stream()
                .<String>mapMulti((certificate, warnings) -> {
                    final String start = place + ": the certificate '" + certificate.getSubjectX500Principal() + "' ";
                    final Instant first = certificate.getNotBefore().toInstant();
                    final Instant last = certificate.getNotAfter().toInstant();
                    if (now.isAfter(last)) {
                        warnings.accept(start + "has expired at " + last + ". Renew it");
                    } else if (now.isBefore(first)) {
                        warnings.accept(start + "is not valid before " + first + ". Check the clocks");
                    } else if (now.isAfter(last.minus(LONGEST_NOTICE))
                            && now.isAfter(
                                    last.minus(Duration.between(first, last).dividedBy(PARTS_OF_LIFE)))) {
                        warnings.accept(start + "expires at " + last + ". Renew it");
                    }
                })
                .toList();
    }
}
