/** Drives Chromium, for screenshots and for the tests of pages. */
package io.ringleader.lab.browser;
