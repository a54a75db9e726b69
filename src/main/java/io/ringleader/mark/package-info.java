/** Lets the simulator count rare places in the code, and make sizes small. In production it does nothing. */
package io.ringleader.mark;
