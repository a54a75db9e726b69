/**
 * Programs that teach, check and measure the product. The product uses none of them. Of these packages, the jar
 * contains only {@code simulate} and what it needs: {@code sim}, {@code spec}, {@code linearizability} and {@code
 * trace}.
 */
package io.ringleader.lab;
