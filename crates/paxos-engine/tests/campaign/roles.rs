//! Machines that are each a proposer, an acceptor and a learner, and propose until they have
//! learned a value.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use paxos_engine::{
    Acceptor, Learner, Phase1Message, Phase2Message, ProposalNumber, Proposer, Value,
};
use testbed::campaign::{FaultLimits, Injector};
use testbed::{Boot, Cluster, Effects, Network, Process, World, ms};

/// The numbers of machines, from which the seed picks one.
const SIZES: [u64; 10] = [1, 2, 3, 3, 3, 3, 4, 5, 6, 7];

/// The acceptors that have ever accepted each proposal.
type Acceptances = Rc<RefCell<BTreeMap<(ProposalNumber, Value), BTreeSet<u64>>>>;

#[derive(Debug, Clone)]
enum Message {
    Phase1(Phase1Message),
    Accept(ProposalNumber, Value),
    Accepted(ProposalNumber, Value),
}

struct Machine {
    proposer: Proposer,
    acceptor: Acceptor,
    learner: Learner,
    last_round: u64,
    /// Whether the current proposal has yet to send its `Accept`.
    is_preparing: bool,
    acceptances: Acceptances,
}

#[derive(Default)]
struct Disk {
    last_round: u64,
    promised: Option<ProposalNumber>,
    accepted: Option<(ProposalNumber, Value)>,
}

fn send_to_all(message: &Message, fx: &mut Effects<Machine>) {
    (1..=fx.nodes()).for_each(|to| fx.send(to, message.clone()));
}

/// The random pause ends a duel.
fn retry_later(fx: &mut Effects<Machine>) {
    let pause = ms(5 + fx.random() % 60);
    fx.set_timer((), pause);
}

impl Process for Machine {
    type Message = Message;
    type Timer = ();
    type Input = ();
    type Durable = Disk;

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        retry_later(fx);
    }

    fn on_timer(&mut self, (): (), fx: &mut Effects<Self>) {
        if self.learner.learned_value(fx.nodes() as usize).is_some() {
            return;
        }
        let prepare = self.proposer.prepare();
        let Phase1Message::Prepare { proposal } = prepare else {
            panic!("prepare: got {prepare:?}, expected a `Prepare`");
        };
        let last = std::mem::replace(&mut self.last_round, proposal.round);
        assert!(
            last == 0 || proposal.round > last,
            "prepare after round {last}: got {proposal:?}, expected a greater number (1.4)"
        );

        self.is_preparing = true;
        send_to_all(&Message::Phase1(prepare), fx);
        retry_later(fx);
    }

    fn on_message(&mut self, from: u64, message: Message, fx: &mut Effects<Self>) {
        match message {
            Message::Phase1(Phase1Message::Prepare { proposal }) => {
                let answer = self.acceptor.receive_prepare(proposal);
                fx.send(from, Message::Phase1(answer));
            }
            Message::Phase1(answer) => {
                self.proposer.receive_promise(from, answer);
                let own = Value(format!("{} at {:?}", fx.id(), fx.now()).into());
                if let Some(Phase2Message::Accept { proposal, value }) =
                    self.proposer.accept(own, fx.nodes() as usize)
                    && self.is_preparing
                {
                    self.is_preparing = false;
                    send_to_all(&Message::Accept(proposal, value), fx);
                }
            }
            Message::Accept(proposal, value) => {
                let answer = self.acceptor.receive_accept(proposal, value.clone());
                if matches!(answer, Phase2Message::Accepted { .. }) {
                    send_to_all(&Message::Accepted(proposal, value.clone()), fx);
                    let mut all = self.acceptances.borrow_mut();
                    all.entry((proposal, value)).or_default().insert(fx.id());
                }
            }
            Message::Accepted(proposal, value) => self.learner.learn(proposal, value, from),
        }
    }

    fn persist(self) -> Disk {
        Disk {
            last_round: self.last_round,
            promised: self.acceptor.promised(),
            accepted: self.acceptor.accepted(),
        }
    }
}

fn check_agreement(world: &World<Machine>, acceptances: &Acceptances) -> Result<(), String> {
    let total = world.ids().count();
    let acceptances = acceptances.borrow();
    let majorities = acceptances.iter().filter(|(_, by)| 2 * by.len() > total);
    let chosen: BTreeSet<_> = majorities.map(|((_, value), _)| value).collect();
    if chosen.len() > 1 {
        return Err(format!(
            "chosen values: got {chosen:?}, expected at most one (1.6)"
        ));
    }

    for (id, machine) in world.nodes() {
        let learned = machine.learner.learned_value(total);
        if let Some(value) = learned.filter(|value| !chosen.contains(value)) {
            return Err(format!(
                "learner {id}: got {value:?}, expected only a chosen value, {chosen:?} (1.5)"
            ));
        }
    }
    Ok(())
}

pub(crate) fn run(faults: &Injector) -> Result<(), String> {
    let total = SIZES[faults.seed() as usize % SIZES.len()];
    let acceptances = Acceptances::default();
    let shared = acceptances.clone();
    let cluster = Cluster::new(total, move |boot: Boot<Disk>| Machine {
        proposer: Proposer::restore(boot.id, boot.durable.last_round),
        acceptor: Acceptor::restore(boot.id, boot.durable.promised, boot.durable.accepted),
        learner: Learner::new(boot.id),
        last_round: boot.durable.last_round,
        is_preparing: false,
        acceptances: shared.clone(),
    });

    cluster.run_with_faults(faults, |world| {
        let acceptances = acceptances.clone();
        world.invariant("agreement", move |it| check_agreement(it, &acceptances));
        world.network(Network::new().delay(ms(1), ms(2 + faults.seed() % 11)));
        world.inject(faults, FaultLimits::lasting_up_to(ms(200)));
        world.run_for(ms(300))?;
        world.calm()?;

        let all_know = |world: &World<Machine>| {
            let knows = |it: &Machine| it.learner.learned_value(total as usize).is_some();
            world.nodes().all(|(_, it)| knows(it)).then_some(())
        };
        let minority = 1..=(total - 1) / 2;
        for id in minority.clone() {
            world.crash(id);
        }
        let rule = "a bare majority learns a value within 10 s of the last fault";
        world.run_until(rule, ms(10_000), all_know)?;

        for id in minority {
            world.restart(id)?;
        }
        let rule = "the other machines learn the value within 10 s of their restart";
        world.run_until(rule, ms(10_000), all_know)?;
        // The last of the late messages arrive.
        world.run_for(ms(50))
    })
}
