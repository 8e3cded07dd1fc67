/** A shop with one product. It has a lock, a job that runs once, and a cache. */
@NullMarked
package com.example.shop;

import org.jspecify.annotations.NullMarked;
