//! Checks the essential rules on random histories of a lock service.
//!
//! `steps` draws a history, `cluster` plays it on the `service`, and the `rules` judge each answer.
//! At the end, the holders give up their locks, and a new client must get each of them.

mod cluster;
mod rules;
mod service;
mod steps;

use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use test_kit::Run;

use super::version;
use cluster::Shared;
use rules::Breach;
pub use rules::Rule;
pub use service::{Grant, Service, ms};
pub use steps::Guards;
use steps::{SHORT_GUARD_LEASE, Settings, Step};

/// The short leases of guards that must last. A guard that renews rarely, or a busy machine, may
/// miss one, so a history fails only if it does so with each of them.
const LASTING_LEASES: [u64; 3] = [30, 300, 1600];
/// A test begins no new history once slow guards have cost its threads this much time.
const TIME_FOR_SLOW_GUARDS: Duration = Duration::from_secs(20);

/// Checks these `rules` on the random histories with these `seeds`.
#[track_caller]
pub fn check(rules: &[Rule], guards: Guards, seeds: Range<u64>) {
    search(guards, seeds, |trial| {
        let breach = trial.play(guards)?;
        rules.contains(&breach.rule).then_some(breach)
    });
}

/// Checks that guards break no rule that plain leases keep.
#[track_caller]
pub fn check_guards(seeds: Range<u64>) {
    search(Guards::Many, seeds, |trial| {
        let play = || {
            trial
                .play(Guards::Many)
                .filter(|it| it.rule != Rule::Tokens)
        };
        play()?;
        // Guards are to blame for a breach that recurs, and that plain leases do not cause.
        if trial.play(Guards::None).is_some() {
            return None;
        }
        play()
    });
}

/// Checks that no guard loses its lock while the service is ticked.
#[track_caller]
pub fn check_live_guards(seeds: Range<u64>) {
    search(Guards::Lasting, seeds, |trial| {
        let mut breach = None;
        for lease in LASTING_LEASES {
            let mut settings = trial.settings.clone();
            let config = &mut settings.config;
            // The length of a lease is an ordinary rule, so a guard may get the default one. That
            // has to grow too, or a busy machine would miss it each time.
            config.default_lease_duration = config.default_lease_duration.max(lease / 4);
            // In a third of these histories, the guards outlive the longest lease.
            if trial.run.seed() % 3 == 1 {
                config.max_lease_duration = 2 * lease + 1;
                config.default_lease_duration = lease;
            }
            breach = trial.play_with(&settings, Guards::Lasting, lease);
            breach.take_if(|it| it.rule != Rule::LiveGuard);
            if breach.is_none() || trial.is_shrinking {
                break;
            }
            *trial.shared.slow_time.lock().unwrap() += ms(20 * lease);
        }
        breach
    });
}

/// One history, which a check may play several times.
struct Trial<'a> {
    settings: &'a Settings,
    steps: &'a [Step],
    run: &'a Run,
    shared: &'a Shared,
    is_shrinking: bool,
}

impl Trial<'_> {
    fn play(&self, guards: Guards) -> Option<Breach> {
        self.play_with(self.settings, guards, SHORT_GUARD_LEASE)
    }

    fn play_with(&self, settings: &Settings, guards: Guards, lease: u64) -> Option<Breach> {
        self.run.case(format!("{:?}", settings.config));
        cluster::play(settings, self.steps, guards, lease, self.run, self.shared)
    }
}

#[track_caller]
fn search(guards: Guards, seeds: Range<u64>, find: impl Fn(&Trial<'_>) -> Option<Breach> + Sync) {
    let shared = Shared::default();
    let has_failed = AtomicBool::new(false);
    let draw = |run: &Run| (steps::draw_settings(run), steps::draw_steps(run, guards));
    version::for_histories(seeds.end, draw, |settings, steps, run| {
        let is_shrinking = has_failed.load(Ordering::Relaxed);
        let is_too_slow = *shared.slow_time.lock().unwrap() > TIME_FOR_SLOW_GUARDS;
        if run.seed() < seeds.start || (is_too_slow && !is_shrinking) {
            return Ok(());
        }
        let breach = find(&Trial {
            settings,
            steps,
            run,
            shared: &shared,
            is_shrinking,
        });
        has_failed.fetch_or(breach.is_some(), Ordering::Relaxed);
        breach.map_or(Ok(()), |it| Err(it.text))
    });
}
