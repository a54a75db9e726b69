/**
 * The items of one partition in memory. Begin with {@link io.ringleader.store.item.Items}: it keeps each {@code Item} in
 * {@code ItemPages}, finds it by the {@code ItemTable}, and lets it expire by the {@code ExpiryIndex}.
 */
package io.ringleader.store.item;
