//! The simulation's checker: it names each anomaly, explains a stall, and agrees with the checker
//! of `chaos-framework`.

#[allow(dead_code, reason = "only the checker is tested here")]
#[path = "../../simulation/mod.rs"]
mod simulation;

// The files of `chaos-framework`'s checker. As a dev-dependency, that crate and tokio would be
// compiled for every first grade.
#[allow(dead_code, reason = "`chaos-framework` uses the rest")]
#[path = "../../../chaos-framework/src/checker.rs"]
mod checker;
#[allow(dead_code, reason = "`chaos-framework` uses the rest")]
#[path = "../../../chaos-framework/src/history.rs"]
mod history;
#[allow(dead_code, reason = "`chaos-framework` uses the rest")]
#[path = "../../../chaos-framework/src/model.rs"]
mod model;
#[path = "../../../chaos-framework/src/search.rs"]
mod search;
#[allow(dead_code, reason = "`chaos-framework` uses the rest")]
#[path = "../../../chaos-framework/src/sync.rs"]
mod sync;

mod agreement;
mod anomalies;
mod outages;
mod random_faults;
mod stalls;

use history::History;
use model::{Model, RegisterModel, RegisterOp, RegisterRet};
use sharded_store::*;
