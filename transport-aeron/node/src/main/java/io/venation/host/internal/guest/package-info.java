/**
 * Admits guests to a public network ({@code GuestAdmission}), and keeps this node a guest of one ({@code Visitor}).
 */
package io.venation.host.internal.guest;
