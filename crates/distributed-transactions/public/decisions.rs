//! What a coordinator tells its participants, and what it logs first.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::time::{sleep, timeout};

use crate::ParticipantVote::{VoteAbort, VoteCommit};
use crate::TwoPCPhase::{Abort, Commit, Prepare};
use crate::{
    Participant, ParticipantVote, Reply, TransactionLog, TwoPCError, TwoPCPhase,
    TwoPhaseCoordinator,
};

const MINUTE: Duration = Duration::from_secs(60);

type Records = Vec<(String, TwoPCPhase)>;

/// A log in memory, which refuses all records of the kind `fails_at`.
#[derive(Default)]
pub(super) struct Disk {
    records: Mutex<Records>,
    fails_at: Option<TwoPCPhase>,
}

impl TransactionLog for Disk {
    fn log_phase(&self, txn: &str, phase: TwoPCPhase) -> bool {
        if self.fails_at == Some(phase) {
            return false;
        }
        let mut records = self.records.lock().expect("no test panics here");
        records.push((txn.to_owned(), phase));
        true
    }

    fn records(&self) -> Records {
        self.records.lock().expect("no test panics here").clone()
    }
}

/// A participant that records its requests. A request arrives only when its reply is awaited, and
/// after `delay`. Without a `vote`, every reply is `None`.
#[derive(Clone)]
pub(super) struct Company {
    vote: Option<ParticipantVote>,
    delay: Duration,
    requests: Arc<Mutex<Records>>,
}

impl Company {
    pub(super) fn new(vote: Option<ParticipantVote>) -> Self {
        Self {
            vote,
            delay: Duration::ZERO,
            requests: Arc::default(),
        }
    }

    fn reply<T: Send + 'static>(
        &self,
        txn: &str,
        phase: TwoPCPhase,
        answer: Option<T>,
    ) -> Reply<T> {
        let requests = Arc::clone(&self.requests);
        let request = (txn.to_owned(), phase);
        let delay = self.delay;
        Box::pin(async move {
            sleep(delay).await;
            requests.lock().expect("no test panics here").push(request);
            answer
        })
    }

    /// The requests about one transaction, without repeats.
    fn heard(&self, txn: &str) -> Vec<TwoPCPhase> {
        let requests = self.requests.lock().expect("no test panics here");
        let about_txn = requests.iter().filter(|(name, _)| name == txn);
        let mut phases: Vec<_> = about_txn.map(|(_, phase)| *phase).collect();
        phases.dedup();
        phases
    }

    fn first_decision(&self, txn: &str) -> Option<TwoPCPhase> {
        self.heard(txn).into_iter().find(|phase| *phase != Prepare)
    }
}

impl Participant for Company {
    fn prepare(&self, txn: &str) -> Reply<ParticipantVote> {
        self.reply(txn, Prepare, self.vote)
    }

    fn commit(&self, txn: &str) -> Reply<()> {
        self.reply(txn, Commit, self.vote.map(|_| ()))
    }

    fn abort(&self, txn: &str) -> Reply<()> {
        self.reply(txn, Abort, self.vote.map(|_| ()))
    }
}

/// Creates a coordinator with a timeout of one second.
pub(super) fn coordinator(companies: &[Company], disk: Disk) -> TwoPhaseCoordinator {
    let participants = companies
        .iter()
        .map(|company| Arc::new(company.clone()) as Arc<dyn Participant>);
    TwoPhaseCoordinator::new(
        participants.collect(),
        Duration::from_secs(1),
        Arc::new(disk),
    )
}

/// Creates a coordinator for a flight and a hotel that vote yes, and a car that replies `car`.
/// Also returns the flight, so that a test can see its requests.
fn agency(car: Option<ParticipantVote>, disk: Disk) -> (TwoPhaseCoordinator, Company) {
    let companies = [Some(VoteCommit), Some(VoteCommit), car].map(Company::new);
    (coordinator(&companies, disk), companies[0].clone())
}

/// Runs one transaction, and returns its result and the requests that the flight has received.
async fn book(
    car: Option<ParticipantVote>,
    fails_at: Option<TwoPCPhase>,
) -> (Result<(), TwoPCError>, Vec<TwoPCPhase>) {
    let disk = Disk {
        fails_at,
        ..Disk::default()
    };
    let (mut coordinator, flight) = agency(car, disk);
    let result = timeout(MINUTE, coordinator.execute("rome")).await;
    // The decision may still be on its way.
    sleep(MINUTE).await;
    (
        result.expect("`execute` should return within a minute"),
        flight.heard("rome"),
    )
}

/// Section 1.4, hint 2.
#[test_kit::test(start_paused = true)]
async fn two_of_three_are_not_enough() {
    for car in [Some(VoteAbort), None] {
        let (result, heard) = book(car, None).await;
        assert_eq!(
            result,
            Err(TwoPCError::Aborted),
            "the transaction should abort: the third participant has replied {car:?}"
        );
        assert_eq!(
            heard.last(),
            Some(&Abort),
            "a participant that votes yes should be told to abort; a request is sent when its \
             reply is awaited"
        );
    }
}

/// Section 1.4, hint 6.
#[test_kit::test(start_paused = true)]
async fn a_yes_after_the_timeout_counts_as_a_no() {
    let hotel = Company {
        delay: Duration::from_millis(500),
        ..Company::new(Some(VoteCommit))
    };
    let mut coordinator = TwoPhaseCoordinator::new(
        vec![Arc::new(hotel)],
        Duration::from_millis(50),
        Arc::new(Disk::default()),
    );

    let result = timeout(MINUTE, coordinator.execute("rome")).await;
    assert_eq!(
        result.expect("`execute` should return within a minute"),
        Err(TwoPCError::Aborted),
        "the transaction should abort: the timeout is 50 ms, and the vote takes 500 ms"
    );
}

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn each_vote_may_take_its_time() {
    let company = || Company {
        delay: Duration::from_millis(400),
        ..Company::new(Some(VoteCommit))
    };
    let mut coordinator = coordinator(&[company(), company(), company()], Disk::default());

    let result = timeout(MINUTE, coordinator.execute("rome")).await;
    assert_eq!(
        result.expect("`execute` should return within a minute"),
        Ok(()),
        "the transaction should commit: the timeout is one second, and each of the three votes \
         takes only 400 ms"
    );
}

/// Section 1.4, hint 4.
#[test_kit::test(start_paused = true)]
async fn slow_participants_hear_the_decision_too() {
    for (vote, delay, decision) in [
        (Some(VoteCommit), Duration::ZERO, Commit),
        (Some(VoteAbort), Duration::ZERO, Abort),
        (None, Duration::ZERO, Abort),
        (Some(VoteCommit), 60 * MINUTE, Abort),
    ] {
        let slow = || Company {
            delay: Duration::from_millis(500),
            ..Company::new(Some(VoteCommit))
        };
        let flight = slow();
        let hotel = Company {
            delay,
            ..Company::new(vote)
        };
        let car = slow();
        let mut coordinator = coordinator(&[flight.clone(), hotel, car.clone()], Disk::default());

        for txn in ["rome", "oslo"] {
            let result = timeout(MINUTE, coordinator.execute(txn)).await;
            sleep(MINUTE).await;
            let told = [flight.first_decision(txn), car.first_decision(txn)];
            assert_eq!(
                (result.map(|result| result.is_ok()), told),
                (Ok(decision == Commit), [Some(decision); 2]),
                "in each transaction the hotel replies {vote:?} after {delay:?}, and the two \
                 others vote yes after half of the timeout: for {txn}, `execute` should return, \
                 and both should be told the decision"
            );
        }
    }
}

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn the_log_comes_before_the_message() {
    let (result, heard) = book(Some(VoteCommit), Some(Prepare)).await;
    assert!(
        !heard.contains(&Prepare),
        "no participant should be asked to vote if `Prepare` cannot be logged"
    );
    assert_eq!(
        result,
        Err(TwoPCError::Aborted),
        "the transaction should abort if `Prepare` cannot be logged"
    );

    assert_eq!(
        book(Some(VoteCommit), Some(Commit)).await,
        (Err(TwoPCError::InDoubt), vec![Prepare]),
        "if the log fails at `Commit`, the result should be `InDoubt`, and no decision should be \
         sent"
    );

    let (result, heard) = book(Some(VoteAbort), Some(Abort)).await;
    assert_eq!(
        (result, heard.last()),
        (Err(TwoPCError::Aborted), Some(&Abort)),
        "`execute` should send an abort even if it cannot be logged, because an abort needs no \
         record"
    );
}

/// Section 1.4.
#[test_kit::test(start_paused = true)]
async fn a_restart_finishes_what_the_log_has_begun() {
    let never = 1_000 * MINUTE;
    for (vote, delay) in [
        (Some(VoteCommit), Duration::ZERO),
        (None, Duration::ZERO),
        (Some(VoteCommit), never),
    ] {
        let disk = Disk::default();
        for (txn, phase) in [
            ("rome", Prepare),
            ("rome", Commit),
            ("oslo", Prepare),
            ("bern", Prepare),
            ("bern", Abort),
        ] {
            disk.log_phase(txn, phase);
        }

        let flight = Company::new(Some(VoteCommit));
        let car = Company {
            delay,
            ..Company::new(vote)
        };
        let mut coordinator = coordinator(&[flight.clone(), car], disk);
        let confirmed = timeout(MINUTE, coordinator.resume()).await;
        assert_eq!(
            ["rome", "oslo", "bern"].map(|txn| flight.heard(txn)),
            [[Commit], [Abort], [Abort]],
            "the last records of three transactions are `Commit`, `Prepare` and `Abort`; `resume` \
             should repeat the logged decisions and abort the undecided transaction, even if \
             another participant is unreachable"
        );
        assert_eq!(
            confirmed,
            Ok(vote.is_some() && delay != never),
            "`resume` should return whether all have confirmed in time; the reply `None` confirms \
             nothing"
        );
    }
}

/// Section 1.4, hint 5.
#[test_kit::test(start_paused = true)]
async fn a_restart_gets_to_the_end_of_a_long_log_on_a_full_disk() {
    let disk = Disk {
        fails_at: Some(Abort),
        ..Disk::default()
    };
    disk.log_phase("oslo", Prepare);
    for trip in 1..=2_500 {
        for phase in [Prepare, Commit] {
            disk.log_phase(&format!("trip {trip}"), phase);
        }
    }

    let (mut coordinator, flight) = agency(Some(VoteCommit), disk);
    let confirmed = timeout(60 * MINUTE, coordinator.resume()).await;
    assert_eq!(
        (confirmed, flight.heard("trip 2500")),
        (Ok(false), vec![Commit]),
        "the abort of the first transaction cannot be logged, so `resume` should return `false`, \
         and still send all later decisions"
    );
}
