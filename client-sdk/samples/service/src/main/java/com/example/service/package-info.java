/** A service that does nothing but use its cluster. */
@NullMarked
package com.example.service;

import org.jspecify.annotations.NullMarked;
