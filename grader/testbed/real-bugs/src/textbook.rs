//! Three small protocols, each with the mistakes that students typically make in it.
//!
//! All of them implement a register, and linearizability is their only guarantee. So a mistake
//! counts as found only when a client can see it.

mod abd;
mod paxos;
mod raft;

use std::fmt::Debug;

use testbed::sim::{Boot, Failure, Search, Service, Sim, Summary};

type SearchResult = Result<Summary, Box<Failure>>;

/// A protocol, with one mistake or none.
pub struct Version {
    pub name: String,
    pub is_correct: bool,
    /// Runs a search on this version. The first argument is the seed.
    pub search: Box<dyn Fn(u64, Search) -> SearchResult>,
}

pub fn versions() -> Vec<Version> {
    versions_of("ABD", abd::MISTAKES, abd::Node::boot)
        .chain(versions_of("Paxos", paxos::MISTAKES, paxos::Node::boot))
        .chain(versions_of("Raft", raft::MISTAKES, raft::Node::boot))
        .collect()
}

fn versions_of<M: Copy + Debug, S: Service<Request = Request, Response = u64>>(
    protocol: &str,
    mistakes: &'static [M],
    boot: impl Fn(Boot<Vec<S::Record>>, Option<M>) -> S + Copy + 'static,
) -> impl Iterator<Item = Version> {
    let mistakes = std::iter::once(None).chain(mistakes.iter().copied().map(Some));
    mistakes.map(move |mistake| Version {
        name: match mistake {
            Some(mistake) => format!("{protocol}: {mistake:?}"),
            None => protocol.to_owned(),
        },
        is_correct: mistake.is_none(),
        search: Box::new(move |seed, search| {
            Sim::new(3, move |settings| boot(settings, mistake))
                .request(|_, _| Request::Read)
                .request(|_, id| Request::Write(id))
                .linearizable(0, apply)
                .seed(seed)
                .search_quietly(search)
        }),
    })
}

/// A majority of the three nodes.
const QUORUM: usize = 2;

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Request {
    Read,
    Write(u64),
}

/// Returns the register's value after the request.
fn apply(value: &mut u64, request: &Request) -> u64 {
    if let Request::Write(new) = request {
        *value = *new;
    }
    *value
}

#[cfg(test)]
mod tests {
    use testbed::sim::Search;

    const SEED: u64 = 0;
    /// Finding this mistake takes too long for a test.
    const TOO_RARE: &str = "Paxos: AcceptKeepsOldPromise";

    #[test]
    fn the_search_finds_the_mistakes_and_passes_the_correct_versions() {
        for version in super::versions() {
            if version.name == TOO_RARE {
                continue;
            }

            let (runs, expected) = if version.is_correct {
                (1_000, None)
            } else {
                (20_000, Some("linearizable"))
            };
            let failure = (version.search)(SEED, Search::Runs(runs)).err();
            let broken = failure.as_ref().map(|failure| failure.rule.as_str());
            assert_eq!(broken, expected, "{} with the seed {SEED}", version.name);
        }
    }
}
