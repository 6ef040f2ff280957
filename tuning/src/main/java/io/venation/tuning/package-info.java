/** Reports and checks facts about the host, calculates settings, and reads profiles. Does not depend on other modules. */
package io.venation.tuning;
