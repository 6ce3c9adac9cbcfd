//! Criterion "fencing tokens": a store can refuse the late write of a client that has lost the
//! lock.

use super::ledger::{Rule, check_random_requests};
use super::{Desk, Random, check, check_histories, driver, has_guards, is_written, ms, side_call};

/// A time that outlasts both a lease of 10,000 ms and one of the default length.
const PAST_THE_LEASE: u64 = 40_000;

/// A store that does not know the lock service, only the greatest token that it has seen.
#[derive(Default)]
struct Store {
    greatest: u64,
}

impl Store {
    fn write(&mut self, token: u64) -> &'static str {
        if token < self.greatest {
            return "refused";
        }
        self.greatest = token;
        "written"
    }
}

#[test]
fn each_grant_has_a_greater_token_than_all_before_it() {
    check_random_requests(Rule::TokensRise);
    check_histories(driver::Rule::Tokens);
    tokens_rise_however_leases_end();
}

/// Returns `None` if it had to stop at a call that no essential rule needs.
fn tokens_rise_however_leases_end() -> Option<()> {
    let mut desk = Desk::open();
    let first = desk.acquire("a", "alice", 10_000);
    let mut last = first;
    let mut rises = |token: u64, done: &str| {
        check(
            &format!("whether token {token} of {done} is greater than {last}, the token before it"),
            token > last,
            true,
            "Each grant must have a greater token than all earlier grants of any lock, so the \
             counter must never be reset. (1.4)",
        );
        last = token;
    };

    let token = desk.acquire("b", "alice", 10_000);
    rises(token, "the first grant of another lock");
    if is_written(|desk| desk.release("a", "alice", first)) {
        desk.release("a", "alice", first);
        let token = desk.acquire("a", "alice", 10_000);
        rises(token, "the next grant to the same client after its release");
    }
    desk.stall(PAST_THE_LEASE);
    let token = desk.acquire("b", "alice", 10_000);
    rises(token, "the next grant to the same client after an expiry");

    if has_guards() {
        let guard = desk.guard("a", "alice", 10_000);
        rises(guard.fencing_token().0, "a grant with a guard");
    }

    // The counter must survive even when the service has forgotten every lock.
    for idle in [PAST_THE_LEASE, 1_000_000, 1 << 33] {
        for _ in 0..3 {
            desk.clock.pause(ms(idle));
            side_call(|| (desk.clean_up(), desk.tick()))?;
        }
        let token = desk.acquire("a", "bob", 10_000);
        rises(token, &format!("a grant after clean-ups {idle} ms apart"));
    }

    for session in 0..testbed::MANY {
        let carol = format!("carol {session}");
        let token = desk.acquire("c", &carol, 10_000);
        rises(token, "a grant after the end of a session");
        side_call(|| desk.end_session(&carol))?;
        desk.clock.pause(ms(PAST_THE_LEASE));
        side_call(|| desk.tick())?;
    }
    Some(())
}

/// Kleppmann 2016: a client is paused between checking its lock and writing.
#[test]
fn a_store_refuses_the_stale_writer_and_takes_every_write_of_the_holder() {
    let (mut desk, mut store) = (Desk::open(), Store::default());
    let alice = desk.guard("file", "alice", 10_000);
    let rule = "A guard keeps the token of its grant through all renewals, so a store keeps \
                accepting its writes. (1.3, 1.5)";
    check(
        "alice's first write",
        store.write(alice.fencing_token().0),
        "written",
        rule,
    );
    desk.pass(60_000);
    check(
        "alice's write a minute later",
        store.write(alice.fencing_token().0),
        "written",
        rule,
    );
    // Outlast the longest lease, since another test grades the length of a guard's renewals.
    desk.stall(300_000);
    let bob = desk.guard("file", "bob", 10_000);
    check(
        "the write of bob, who got the lock while alice was paused",
        store.write(bob.fencing_token().0),
        "written",
        "A later grant must have a greater token, so that a store accepts the new holder's \
         writes. (1.4)",
    );
    check(
        "alice's late write",
        store.write(alice.fencing_token().0),
        "refused",
        "A guard that has lost its lock keeps its old token. That token is smaller than the next \
         holder's, so a store refuses it. (1.4, 1.5)",
    );
}

#[test]
fn only_the_last_holder_of_a_lock_gets_through_to_its_store() {
    let mut random = Random::of("only_the_last_holder_of_a_lock_gets_through_to_its_store");
    let mut desk = Desk::open();
    let mut stores: [Store; 3] = Default::default();
    let mut grants: Vec<(usize, u64)> = Vec::new();
    let can_clean_up = is_written(Desk::clean_up);
    for _ in 0..400 {
        let (lock, client) = (random.below(3), format!("client {}", random.below(3)));
        let lease = 1 + random.below(40) as u64;
        if let Ok(token) = desk.ask(&format!("lock {lock}"), &client, lease) {
            grants.push((lock, token));
            check(
                &format!("the first write of the new holder of lock {lock}, token {token}"),
                stores[lock].write(token),
                "written",
                "A new grant must have a greater token than all earlier grants, so that a store \
                 accepts the new holder's writes. (1.4)",
            );
        }
        if !grants.is_empty() {
            let late = random.below(grants.len());
            let (lock, token) = grants[late];
            let is_last = grants[late + 1..].iter().all(|(other, _)| *other != lock);
            check(
                &format!("a write to the store of lock {lock} with token {token}"),
                stores[lock].write(token),
                if is_last { "written" } else { "refused" },
                "Tokens must increase with every grant, so that a store accepts the writes of the \
                 latest holder and refuses those of all earlier holders. (1.4)",
            );
        }
        desk.pass(random.below(20) as u64);
        if random.below(4) == 0 && can_clean_up && side_call(|| desk.clean_up()).is_none() {
            return;
        }
    }
}

#[test]
fn the_first_token_is_one() {
    check(
        "the first token",
        Desk::open().acquire("door", "alice", 10_000),
        1,
        "The first grant of a service has the token 1. (1.4)",
    );
}

const EXACT_TOKEN: &str = "`is_valid`, `renew` and `release` accept only the token of the lock's \
                           most recent grant. They must refuse both smaller and greater tokens. \
                           (1.4)";

/// Grants door to alice twice, and then gate. Returns her current token of door, and wrong tokens
/// with their descriptions, starting with the smaller ones.
fn right_and_wrong_tokens(desk: &mut Desk) -> (u64, [(u64, String); 5]) {
    let old = desk.acquire("door", "alice", 10_000);
    desk.stall(PAST_THE_LEASE);
    let door = desk.acquire("door", "alice", 10_000);
    let gate = desk.acquire("gate", "alice", 10_000);
    let wrong = [
        (0, "no grant"),
        (old, "alice's previous grant of door"),
        (gate, "alice's grant of gate"),
        (door + (1 << 32), "no grant"),
        (u64::MAX, "no grant"),
    ];
    let describe = |token, whose| format!("token {token} of {whose}, instead of {door}");
    (
        door,
        wrong.map(|(token, whose)| (token, describe(token, whose))),
    )
}

#[test]
fn only_the_token_of_the_last_grant_is_valid() {
    let mut desk = Desk::open();
    let (right, wrong) = right_and_wrong_tokens(&mut desk);
    for (token, description) in wrong {
        let action = format!("is_valid of door with {description}");
        check(&action, desk.valid("door", token), false, EXACT_TOKEN);
    }
    let is_valid = desk.valid("door", right);
    check("is_valid of door's own token", is_valid, true, EXACT_TOKEN);
}

#[test]
fn only_the_token_of_the_last_grant_is_taken() {
    let mut desk = Desk::open();
    let (right, wrong) = right_and_wrong_tokens(&mut desk);
    for (token, description) in &wrong {
        let is_renewed = desk.try_renew("door", "alice", *token, None).is_ok();
        let action = format!("whether alice can renew door with {description}");
        check(&action, is_renewed, false, EXACT_TOKEN);
    }
    // What the release of an earlier grant returns belongs to "releasing".
    for (token, description) in &wrong[2..] {
        let is_released = desk.release("door", "alice", *token) == "ok";
        let action = format!("whether alice can release door with {description}");
        check(&action, is_released, false, EXACT_TOKEN);
    }
    let action = "whether alice can release door with its own token";
    let is_released = desk.release("door", "alice", right) == "ok";
    check(action, is_released, true, EXACT_TOKEN);
}
