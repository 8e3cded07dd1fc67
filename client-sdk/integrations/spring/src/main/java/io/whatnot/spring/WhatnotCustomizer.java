package io.whatnot.spring;

import io.whatnot.client.NamespaceManager;

/** A bean that sets options of the client for which there is no property, such as tokens. Called last, so it may change the others too. */
@FunctionalInterface
public interface WhatnotCustomizer {
    /** Changes the options. */
    void customize(NamespaceManager.Builder builder);
}
