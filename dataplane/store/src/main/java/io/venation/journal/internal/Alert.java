package io.venation.journal.internal;

/** Names a disagreement with another site about the original. Only the operator can end it. */
public enum Alert {
    /** The site has a later epoch, or wants one, but lacks the permission to promote. */
    NOT_PERMITTED(1),
    /** The site has an epoch that neither precedes nor follows this one. */
    CONFLICT(2),
    /** The site has frames of this epoch that this original lacks, or other ones. */
    ROLLED_BACK(3),
    /** The site has another stream under this name. */
    OTHER_STREAM(4),
    /** This site has frames that the later epoch of that site lacks. */
    NEEDS_REWIND(5),

    /** The site is an original of the same epoch, because one directory is a clone of the other. */
    TWIN(6),

    /** This copy and that one follow each other, because neither reaches an original. */
    NO_ORIGINAL(7),

    /** The retention of the source has deleted frames that this copy lacks. */
    OVERTAKEN(8),
    /** Two processes have the identity of the site. */
    DUPLICATE(9),
    /** The site has begun after frames that still wait for their acknowledgement. */
    BEGAN_LATE(10),
    /** As {@link #OVERTAKEN}, but the gap is allowed, and waits for the answer of another peer. */
    GAP_WAITS(11),
    /** Only one of both sites has an arbiter, or their keys differ. */
    OTHER_ARBITER(12),
    /** The site rehearses a failover, so it has another stream. */
    DRILL(13);

    /** In the control file. */
    public final int code;

    Alert(final int code) {
        this.code = code;
    }

    /** Returns one line with the problem and its remedy. */
    public String text(final String peer, final String stream) {
        return peer
                + switch (this) {
                    case NOT_PERMITTED ->
                        " is or follows a site that has taken the stream over, but lacks the permission promote:"
                                + stream
                                + ", so this site continues. If that is a real failover, add the permission with `venation keys trust`. If that is a drill, give that site a new directory afterwards";
                    case CONFLICT ->
                        " has another original than this site. Choose one, and start the link at the sites of the other with --rewind";
                    case ROLLED_BACK ->
                        " has frames that this original has lost. With the permission promote:" + stream
                                + ", the link fetches them. If this site has written other frames since, run `venation link promote --force` there, and the link here with --rewind";
                    case TWIN ->
                        " is an original of the same epoch, as after a copy of the directory. End both writers, and run `venation link promote --force` at the site that stays the original. If the other has been written to, it then needs --rewind";
                    case NO_ORIGINAL ->
                        " is a copy too, and neither site reaches an original. If it is lost or has lost its directory, run `venation link promote --force` at one site";
                    case OVERTAKEN ->
                        " has deleted the next frames of this site. To continue without them, run `venation link restart` here, or start the link with --restart";
                    case GAP_WAITS ->
                        " has deleted the next frames of this site, and another peer can still have them. Connect that peer. If it is lost or in a drill, start the link here without it as a --peer";
                    case DUPLICATE ->
                        " runs twice: two processes have its name, its key or the id of its directory, and only the first one counts. Stop one, or give it its own --name or key and a new directory";
                    case BEGAN_LATE ->
                        " lacks earlier frames that still wait for their acknowledgement, so it does not count. Connect the other sites, or give that site a new directory while this one runs";
                    case OTHER_ARBITER ->
                        " does not have the same arbiter or the same --together as this site, so their streams do not move together. Give all sites the same path in --arbiter, or --together";
                    case DRILL ->
                        " is in a drill, so it copies and confirms nothing. To end the drill, give that site a new directory";
                    case OTHER_STREAM ->
                        " has another stream with this name. If that lasts, give one of the sites a new directory";
                    case NEEDS_REWIND ->
                        " is in a later epoch, which lacks frames of this site. To move them to a separate journal and follow, run `venation link rewind` here, or start the link with --rewind. With an arbiter, the site does that by itself as soon as the record names that epoch";
                };
    }
}
