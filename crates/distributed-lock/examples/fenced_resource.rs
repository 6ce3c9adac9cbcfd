//! A store that a lock protects, and the story of a client that is paused before its write
//! (M. Kleppmann, "How to do distributed locking", 2016). You finish the store in step 2 of the
//! lesson. It is not graded.
//!
//! `cargo run -p distributed-lock --example fenced_resource`

use std::collections::HashMap;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use distributed_lock::{AcquireResult, FencingToken, LockService, LockServiceConfig, ManualClock};

/// Holds the report. It depends neither on the lock service, which may be unreachable, nor on a
/// clock, which may be wrong.
#[derive(Default)]
struct Store {
    // solution
    greatest_token: Option<FencingToken>,
    // end solution
    report: String,
}

impl Store {
    /// Replaces the report and returns `true`, unless a later holder of the lock has written to it.
    fn write(&mut self, token: FencingToken, text: &str) -> bool {
        // starter: // This store trusts every client. Make it refuse an old token.
        // solution
        // A holder may write several times, so an equal token is accepted.
        if self.greatest_token.is_some_and(|greatest| token < greatest) {
            return false;
        }
        self.greatest_token = Some(token);
        // end solution
        self.report = text.to_owned();
        true
    }
}

fn main() -> ExitCode {
    match tell_story() {
        Ok(()) => {
            println!("✓ The store has kept the writes of the two holders in order.");
            ExitCode::SUCCESS
        }
        Err(harm) => {
            println!("✗ {harm}");
            ExitCode::FAILURE
        }
    }
}

/// Prints the story up to its first mistake, and returns the harm that this does.
fn tell_story() -> Result<(), &'static str> {
    let clock = Arc::new(ManualClock::new());
    let mut service = LockService::with_clock(LockServiceConfig::default(), clock.clone());
    let mut store = Store::default();

    let alice = acquire(&mut service, "Alice")?;
    if !write(&mut store, "Alice", alice, "outline") {
        return Err("The store has refused the holder of the lock.");
    }

    println!("Alice is paused for a minute, and her lease runs out.");
    clock.jump(Duration::from_secs(60));
    let bob = acquire(&mut service, "Bob")?;
    if bob <= alice {
        return Err("No store can tell who came first. The service must give Bob a greater token.");
    }
    if !write(&mut store, "Bob", bob, "figures") {
        return Err("The store has refused Bob, although he holds the lock now.");
    }
    if !write(&mut store, "Bob", bob, "final") {
        return Err("Bob still holds the lock, and may write as often as he likes.");
    }

    println!("Alice resumes, and believes that she still holds the lock.");
    if write(&mut store, "Alice", alice, "draft") || store.report != "final" {
        return Err("Alice's draft has overwritten Bob's final report.");
    }
    println!("She tries again.");
    if write(&mut store, "Alice", alice, "draft") {
        return Err("The refused write has made the store forget Bob's token.");
    }
    Ok(())
}

fn acquire(service: &mut LockService, client: &str) -> Result<FencingToken, &'static str> {
    let lease = Some(Duration::from_secs(30));
    let result = service.try_acquire("report".into(), client.into(), lease, HashMap::new());
    let Ok(AcquireResult::Acquired { fencing_token, .. }) = result else {
        return Err("The service has refused a lock that is free.");
    };
    println!("{client} gets the lock, with {fencing_token:?}.");
    Ok(fencing_token)
}

fn write(store: &mut Store, client: &str, token: FencingToken, text: &str) -> bool {
    let is_accepted = store.write(token, text);
    let outcome = if is_accepted { "accepts" } else { "refuses" };
    println!("{client} writes {text:?} with {token:?}, and the store {outcome} it.");
    is_accepted
}
