/** Several Rafts on a network and disks in memory, and the language of the scripts that drive them. */
package io.ringleader.lab.script;
