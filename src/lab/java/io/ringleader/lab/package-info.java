/**
 * Programs that teach, check and measure the product. The product uses none of them. Of these packages, the jar
 * contains only {@code bench}, {@code simulate}, and what the simulator needs: {@code sim}, {@code spec},
 * {@code linearizability}, {@code protocol} and {@code trace}.
 */
package io.ringleader.lab;
