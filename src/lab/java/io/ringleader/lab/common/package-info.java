/** What programs and tests with real nodes share: a small client, waiting for a condition, writing into the manual. */
package io.ringleader.lab.common;
