/** Builds the page of {@code make play} with TeaVM.  */
package io.ringleader.lab.play;
