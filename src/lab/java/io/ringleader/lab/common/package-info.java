/** What programs and tests with real nodes share: a small client, and waiting for a condition. */
package io.ringleader.lab.common;
