package io.davit.controller.plan.material;

import io.davit.common.Kind;

/** An identity that a step needs: known now, or the output of an earlier step. */
public sealed interface Ref {

    /** Known while planning. The only kind that a destructive step accepts. */
    @Kind("Known")
    record Known(String id) implements Ref {}

    /** Known after another step of this plan. */
    @Kind("OutputOf")
    record OutputOf(String stepId) implements Ref {}
}
