package io.venation.link.model;

/** A planted change of one rule. The searches must find each of them. */
enum Mistake {
    NONE,
    CONFIRM_A_ROUND_THAT_ONE_STREAM_HAS,
    ACKNOWLEDGE_BEFORE_THE_OWN_FSYNC,
    ENTER_AN_EPOCH_BEFORE_THE_REWIND,
    CONTINUE_AFTER_A_LOSS_OF_POWER,
    /** A snapshot of a stopped site also looks like a clean end. */
    CONTINUE_AFTER_A_CLEAN_END,
    /** A site of the latest epoch can lack frames with which that epoch has begun. */
    ADOPT_ONLY_FROM_THE_LATEST_EPOCH,
    ADOPT_WITHOUT_A_FENCE,
    BEGIN_WITHOUT_ASKING,

    TAKE_OVER_AS_NO_MEMBER,
    SHRINK_THE_SET_IN_A_TAKE_OVER,
    ADMIT_AT_THE_WATERMARK,
    AWAIT_ONLY_AFTER_THE_ADMISSION,
    CONFIRM_BEFORE_READING_THE_RECORD,
    ACCEPT_AN_OLDER_RECORD,
    REBUILD_WITHOUT_ALL_ANSWERS,
    KEEP_A_REQUEST_AFTER_ANSWERING,
    /** This is no rule but an assumption. A site that has not seen the latest record cannot recognize an older one. */
    RESTORE_THE_RECORD_IN_A_PARTITION,

    RANK_A_RESTART_ABOVE_A_PROMOTION
}
