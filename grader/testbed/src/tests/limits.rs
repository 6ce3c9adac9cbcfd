//! Runs that would never end.

use super::toys::{Do, assert_has, script};
use crate::{Boot, Cluster, Effects, NodeId, Process, ms};

/// Sets a timer that runs out at once, again and again.
struct Spinner;

impl Process for Spinner {
    type Message = ();
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        fx.set_timer((), ms(0));
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Effects<Self>) {}

    fn on_timer(&mut self, (): (), fx: &mut Effects<Self>) {
        fx.set_timer((), ms(0));
    }
}

/// Answers every message with three.
struct Breeder;

impl Process for Breeder {
    type Message = ();
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        fx.broadcast(());
    }

    fn on_message(&mut self, from: NodeId, (): (), fx: &mut Effects<Self>) {
        (0..3).for_each(|_| fx.send(from, ()));
    }
}

#[test]
fn a_process_that_spins_is_stopped() {
    let cluster = Cluster::new(2, |_: Boot<()>| Spinner);
    let broken = cluster.steer(1).run_for(ms(10)).expect_err("it spins");
    assert_eq!(broken.rule(), "simulated time must keep advancing");
    let expected = "200008 steps ran without any time passing, the last at node ";
    assert!(broken.message().starts_with(expected), "{broken}");
}

#[test]
fn messages_that_multiply_are_stopped_and_the_report_shows_their_exchange() {
    let cluster = Cluster::new(2, |_: Boot<()>| Breeder);
    let failure = cluster.replay(1, |w| w.run_for(ms(10_000))).unwrap_err();
    assert_eq!(failure.rule, "messages must not multiply without bound");
    let expected = "\n    node 1 to node 2: ()\n    node 2 to node 1: ()\n";
    assert_has(&failure.to_string(), expected);
}

#[derive(Debug, Clone)]
enum Offer {
    Try(u32),
    Refused(u32),
}

/// Node 1 makes an offer every 50 ms, and retries it at once up to `retries` times.
struct Haggler {
    retries: u32,
}

impl Process for Haggler {
    type Message = Offer;
    type Timer = ();
    type Input = ();
    type Durable = ();

    fn on_input(&mut self, (): (), fx: &mut Effects<Self>) {
        self.on_timer((), fx);
    }

    fn on_timer(&mut self, (): (), fx: &mut Effects<Self>) {
        fx.send(2, Offer::Try(0));
        fx.set_timer((), ms(50));
    }

    fn on_message(&mut self, from: NodeId, offer: Offer, fx: &mut Effects<Self>) {
        match offer {
            Offer::Try(count) => fx.send(from, Offer::Refused(count)),
            Offer::Refused(count) if count < self.retries => fx.send(from, Offer::Try(count + 1)),
            Offer::Refused(_) => {}
        }
    }
}

#[test]
fn a_stall_shows_an_exchange_only_if_it_is_endless() {
    for (retries, is_endless) in [(3, false), (u32::MAX, true)] {
        let cluster = Cluster::new(2, move |_: Boot<()>| Haggler { retries });
        let outcome = cluster.replay(1, |w| {
            w.input(1, ())?;
            w.run_until("the nodes agree", ms(1_000), |_| None)
        });
        let failure = outcome.unwrap_err();
        assert_eq!(failure.rule, "the nodes agree");
        for line in ["node 1 to node 2: Try(", "node 2 to node 1: Refused("] {
            assert_eq!(failure.to_string().contains(line), is_endless, "{failure}");
        }
    }
}

#[test]
fn an_endless_exchange_does_not_fail_a_run_by_itself() {
    let cluster = Cluster::new(2, |_: Boot<()>| Haggler { retries: u32::MAX });
    let explored = cluster.explore("endless exchange", 1, |w| {
        w.input(1, ())?;
        w.run_for(ms(8_000))
    });
    assert!(explored.steps > 50_000, "only {} steps", explored.steps);
}

#[test]
fn timers_that_are_set_again_and_again_leave_nothing_behind() {
    script(2, |w| {
        w.input(2, Do::Set("other", ms(9_999)))?;
        for _ in 0..50_000 {
            w.input(1, Do::Set("bell", ms(10_000)))?;
        }
        let tickets = w.engine.queue.len();
        assert!(tickets < 6_000, "{tickets} tickets");
        w.run_for(ms(10_000))?;
        w.expect("both rang once", |w| {
            w.nodes().all(|(_, node)| node.lines.len() == 2)
        })
    });
}
