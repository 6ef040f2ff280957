/** The protocol with which nodes find each other, detect failures and broadcast. */
package io.venation.overlay.internal;
