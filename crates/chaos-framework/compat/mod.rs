// Former names, which the grader adds to this module for older overlays.

use std::collections::HashMap;
use std::future::{Future, poll_fn};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::task::Poll;
use std::time::Duration;

use self::lab::{
    Boxed, Lab, NotNegative, Noted, Notes, Probe, check_notes, push_note as add,
    read_notes as taken,
};
use self::{describe as said, latency_rule as slower};
use crate::{
    ChaosReport, ChaosRunner, DropRule, FailpointRegistry, FaultSpec, FaultTarget, FaultType,
    Invariant, InvariantViolation, LatencyConfig, LatencyRule, NodeSpec, SimNode,
};

impl Lab {
    async fn probe_way(&self, name: &str, from: &str, to: &str) {
        self.probe_link(name, from, to).await;
    }

    fn aside(&self, work: Boxed) {
        self.spawn(work);
    }
}
