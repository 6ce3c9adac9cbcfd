// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use testbed::{Side, View};

use super::super::client_calls::{Call, TRUE_OFFSET};
use super::super::outside;
use super::super::world::{TICK, World};
use super::TOLERANCE;
use api::{NTPClient, NTPError, intersect};

/// A machine with its client, and the servers.
pub struct Machine {
    world: Arc<World>,
    client: NTPClient,
    /// The value of `World::is_majority_right` at the last successful `sync`.
    is_majority_right: bool,
    /// Whether to leave out `synchronized_time`, which no essential rule needs.
    shows_only_bounds: bool,
}

impl Default for Machine {
    fn default() -> Self {
        Self::new(1, 0.0)
    }
}

impl Machine {
    pub fn showing_only_bounds() -> Self {
        Self {
            shows_only_bounds: true,
            ..Self::default()
        }
    }

    fn new(servers: usize, ahead: f64) -> Self {
        let world = World::new(ahead);
        let names = (0..servers).map(|server| server.to_string()).collect();
        Self {
            client: NTPClient::new(names, world.clone(), world.clone()),
            world,
            is_majority_right: false,
            shows_only_bounds: false,
        }
    }

    /// The result of `sync`, and which servers it asked.
    fn sync(&mut self) -> (Result<f64, NTPError>, Vec<String>) {
        let (result, requests) = self.world.sync(self.client.sync());
        if result.is_ok() {
            self.is_majority_right = self.world.is_majority_right();
        }
        (result, requests)
    }

    fn show_time(&self, view: &mut View) {
        let error = self.world.error_of(self.client.synchronized_time());
        let rule = "`synchronized_time` is the machine's wall time plus the offset from the last \
                    successful `sync`. Until a `sync` succeeds, it is just the wall time. (1.4)";
        view.near(
            "synchronized_time() minus the true time, in seconds,",
            error,
            TOLERANCE,
            rule,
        );
    }

    fn show_bounds(&self, view: &mut View) {
        let bounds = self.client.bounds();
        let rule = "`bounds` returns `None` until a `sync` succeeds. After that it returns `Some`, \
                    even if a later `sync` fails. (1.4)";
        view.equal("bounds().is_some()", bounds.is_some(), rule);
        let Some((earliest, latest)) = bounds else {
            let has_passed = self.client.has_passed(self.world.in_seconds(-1e6));
            let rule = "`has_passed` must return false until a `sync` has succeeded, because the \
                        client knows no bounds yet. (1.4)";
            view.equal("has_passed() of a time long ago", has_passed, rule);
            return;
        };

        let lower = self.world.error_of(earliest);
        let upper = self.world.error_of(latest);
        let rule = "The bounds come from the range of offsets that a majority of the servers \
                    agreed on at the last successful `sync`. That range widens on each side by 15 \
                    ppm of the time since that `sync`. (1.3, 1.4)";
        for (index, error) in [lower, upper].into_iter().enumerate() {
            let name = format!("bounds().{index} minus the true time, in seconds,");
            view.near(name, error, TOLERANCE, rule);
        }
        self.show_has_passed(earliest, view);

        if self.is_majority_right {
            let rule = "The true time must lie within the bounds, even if the clock drifts by up \
                        to 15 ppm or a minority of the servers is wrong. (1.3, 1.4)";
            let name = "how many seconds the true time is outside bounds()";
            view.at_most(name, outside((lower, upper), 0.0), rule);
        }
    }

    fn show_has_passed(&self, earliest: SystemTime, view: &mut View) {
        let rule = "`has_passed(time)` is true if, and only if, the earliest possible time, \
                    `bounds().0`, is later than `time`. (1.4)";
        let moment = Duration::from_millis(2);
        let has_passed = |time| self.client.has_passed(time);
        view.equal(
            "has_passed() 2 ms before bounds().0",
            has_passed(earliest - moment),
            rule,
        );
        view.equal(
            "has_passed() 2 ms after bounds().0",
            has_passed(earliest + moment),
            rule,
        );

        // The answer at the bound itself depends on rounding, unless the bound is exactly
        // representable.
        if self.world.error_of(earliest) % TICK == 0.0 {
            view.equal("has_passed() of bounds().0", has_passed(earliest), rule);
        } else {
            view.open("has_passed() of bounds().0");
        }
    }
}

impl Side<Call> for Machine {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::NewMachine { servers, ahead } => {
                *self = Self {
                    shows_only_bounds: self.shows_only_bounds,
                    ..Self::new(*servers, *ahead)
                };
            }
            Call::Pass(seconds) => self.world.pass(*seconds),
            Call::Drift(ppm) => self.world.now().drift_ppm = *ppm,
            Call::Sync { times, replies } => {
                self.world.now().replies.clone_from(replies);
                for _ in 1..*times {
                    let _ = self.sync();
                }
                let (result, requests) = self.sync();
                let rule = "`sync` must ask each server exactly once. (1.4)";
                view.equal("the servers that sync() asked", requests, rule);
                show_sync_result(result, view);
            }
            Call::Intersect(intervals) => {
                show_intersection(intervals, view);
                return;
            }
        }
        if !self.shows_only_bounds {
            self.show_time(view);
        }
        self.show_bounds(view);
    }
}

fn show_sync_result(result: Result<f64, NTPError>, view: &mut View) {
    match result {
        Ok(offset) => view.near(
            "sync()",
            offset,
            TOLERANCE,
            "`sync` passes one interval for each server to `intersect`, and returns the middle of \
             the result. A server's interval is the bounds of its best sample, widened by 15 ppm \
             of that sample's age. (1.3, 1.4)",
        ),
        Err(error) => {
            let rule = match error {
                NTPError::NoReply => {
                    "`sync` must fail with `NoReply` if no server has replied to this request. A \
                     reply counts only if its `origin` is the time in the request. (1.4)"
                }
                _ => {
                    "`sync` must fail with `NoMajority` if no offset is possible for more than \
                     half of the servers that have ever replied. (1.4)"
                }
            };
            view.equal("sync()", error, rule);
        }
    }
}

/// Calls `intersect` without creating a client.
pub struct Intersections;

impl Side<Call> for Intersections {
    fn apply(&mut self, call: &Call, view: &mut View) {
        if let Call::Intersect(intervals) = call {
            show_intersection(intervals, view);
        }
    }
}

fn show_intersection(intervals: &[(f64, f64)], view: &mut View) {
    let actual = intersect(intervals);
    // Adding 0.0 turns -0.0 into 0.0, so that both print alike.
    let shown = actual.map(|(least, greatest)| (least + 0.0, greatest + 0.0));
    let rule = "`intersect` looks for the offsets that lie in more than half of the intervals. It \
                returns the least and the greatest of these offsets, or `None` if there are none. \
                An interval includes its ends. (1.4)";
    view.equal("intersect()", shown, rule);

    let votes = intervals
        .iter()
        .filter(|&&interval| outside(interval, TRUE_OFFSET) == 0.0)
        .count();
    if let Some(actual) = actual
        && votes > intervals.len() / 2
    {
        let rule = "The result of `intersect` must include every offset that more than half of the \
                    intervals contain. (1.4)";
        let name =
            format!("how far {TRUE_OFFSET}, which most intervals contain, is outside intersect()");
        view.at_most(name, outside(actual, TRUE_OFFSET), rule);
    }
}
