// Former names, which the grader adds to this module for older overlays.

use std::collections::HashMap;
use std::future::Future;
use std::sync::{Arc, Mutex};

use self::lab::{
    Boxed, Lab, NotNegative, Noted, Notes, Probe, check_notes, push_note as add,
    read_notes as taken,
};
use self::{describe as said, latency_rule as slower};
use crate::{
    ChaosReport, ChaosRunner, FailpointRegistry, Invariant, InvariantViolation, NodeSpec, SimNode,
};

impl Lab {
    async fn probe_way(&self, name: &str, from: &str, to: &str) {
        self.probe_link(name, from, to).await;
    }

    fn aside(&self, work: Boxed) {
        self.spawn(work);
    }
}
