//! Draws the clients' requests. A `Sim` does not say which of them only read, but its model shows it.

use std::hash::{BuildHasher, RandomState};

use testbed::sim::{Random, RequestId, Service, Sim};

/// A request counts as a read if it changes none of the states that this many others lead to.
const SAMPLES: u64 = 40;
/// The number of requests among which a read or a write is chosen.
const CANDIDATES: usize = 32;

/// What a client wants its request to do.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Intent {
    Any,
    Read,
    Write,
}

pub(crate) struct Requests<'a, S: Service> {
    sim: &'a Sim<S>,
    random: Random,
    samples: Vec<S::Request>,
    /// The generator of each sample that is a write.
    writers: Vec<usize>,
}

impl<'a, S: Service> Requests<'a, S> {
    pub(crate) fn new(sim: &'a Sim<S>) -> Self {
        let mut random = Random::from_seed(RandomState::new().hash_one(()));
        let (samples, generators): (Vec<_>, Vec<_>) = (1..=SAMPLES)
            .filter_map(|id| sim.draw_request(&mut random, id))
            .unzip();
        let writers = (0..samples.len())
            .filter(|index| sim.may_write(&samples[*index], &samples[..*index]))
            .map(|index| generators[index])
            .collect();
        Self {
            sim,
            random,
            samples,
            writers,
        }
    }

    /// Draws a request, and returns it with its generator's index. If the `Sim` has none that suits
    /// the `intent`, any other will do.
    pub(crate) fn draw(&mut self, id: RequestId, intent: Intent) -> Option<(S::Request, usize)> {
        let count = if intent == Intent::Any { 1 } else { CANDIDATES };
        let candidates = (0..count).filter_map(|_| self.sim.draw_request(&mut self.random, id));
        let earlier = &self.samples[..self.samples.len().min(id as usize - 1)];
        candidates.min_by_key(|(request, generator)| match intent {
            Intent::Any => 0,
            Intent::Write => usize::from(!self.sim.may_write(request, earlier)),
            // A compare-and-set that fails changes nothing either, but nodes treat it as a write.
            Intent::Read => {
                let may_write = self.sim.may_write(request, earlier);
                2 * usize::from(may_write) + usize::from(self.writers.contains(generator))
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use testbed::sim::{Io, NodeId, RequestId, Service, Sim};

    use super::{Intent, Requests};

    struct Idle;

    #[derive(Debug, Clone, PartialEq)]
    enum Request {
        Get,
        Put(u64),
        /// Increments the value if it is even.
        MakeOdd,
    }

    impl Service for Idle {
        type Request = Request;
        type Response = u64;
        type Message = ();
        type Timer = ();
        type Record = ();

        fn on_request(&mut self, _: RequestId, _: Request, _: &mut Io<'_, Self>) {}
        fn on_message(&mut self, _: NodeId, (): (), _: &mut Io<'_, Self>) {}
    }

    #[test]
    fn the_model_tells_reads_from_writes_even_if_one_generator_makes_both() {
        let sim = Sim::new(1, |_| Idle)
            .request(|random, id| random.pick(&[Request::Get, Request::Get, Request::Put(2 * id)]))
            .request(|random, _| random.pick(&[Request::Get, Request::MakeOdd]))
            .linearizable(0, |value, request| {
                match request {
                    Request::Get => {}
                    Request::Put(new) => *value = *new,
                    Request::MakeOdd => *value |= 1,
                }
                *value
            });
        let mut requests = Requests::new(&sim);
        for id in 1..=5 {
            assert_eq!(requests.draw(id, Intent::Read).unwrap().0, Request::Get);
            assert_ne!(requests.draw(id, Intent::Write).unwrap().0, Request::Get);
        }
    }
}
