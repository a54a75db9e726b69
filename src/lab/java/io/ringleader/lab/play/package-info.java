/** Builds the page of {@code make play} with TeaVM. Only Maven's profile "play" compiles this package. */
package io.ringleader.lab.play;
