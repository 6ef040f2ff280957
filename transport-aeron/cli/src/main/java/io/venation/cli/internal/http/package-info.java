/** Serves HTTP: the status page, the metrics, and the gateway that offers stored files as web sites. */
package io.venation.cli.internal.http;
