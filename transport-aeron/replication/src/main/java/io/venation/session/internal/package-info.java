/** The frame stream of a session, without the zeroes after each payload. Links and served stores use it. */
package io.venation.session.internal;
