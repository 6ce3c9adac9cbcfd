//! Three leaders accept writes on their own, and miss some of their exchanges.

use replication_strategies::{ConflictResolver, MultiLeaderCluster};
use testbed::campaign::{Fault, Injector};
use testbed::{Random, block_on};

use crate::past::Past;
use crate::{KEY, NODES, Values, parse_value, read_clock};

const LEADERS: usize = 3;
const RANDOM_STEPS: u64 = 16;

/// A resolver that keeps all siblings visible.
fn union(one: &str, other: &str) -> String {
    let values: Values = one
        .split(' ')
        .chain(other.split(' '))
        .map(parse_value)
        .collect();
    let texts: Vec<_> = values.iter().map(u64::to_string).collect();
    texts.join(" ")
}

pub(crate) fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let cluster = MultiLeaderCluster::new(ConflictResolver::Merge(Box::new(union)));
    let ids = &NODES[..LEADERS];
    ids.iter().for_each(|id| cluster.add_leader(id, "earth"));
    let mut pasts = vec![Past::default(); ids.len()];

    for step in 0..RANDOM_STEPS + LEADERS as u64 {
        let mut at = random.below(LEADERS);
        let mut is_write = random.below(2) == 0;
        // End with a fault-free round of exchanges.
        if step >= RANDOM_STEPS {
            faults.stop();
            at = step as usize % LEADERS;
            is_write = false;
        }

        let other = (at + 1) % LEADERS;
        let exchange = format!("{} and {} exchange", ids[at], ids[other]);
        let result = if is_write {
            faults.note(format_args!("{} writes {step}", ids[at]));
            let context = pasts[at].clone();
            pasts[at].add_write(step, Some(step), &context);
            let now = read_clock(faults, step);
            block_on(cluster.write(ids[at], KEY, &step.to_string(), now))
        } else if faults.at(&exchange, &[Fault::Loss]).is_none() {
            faults.note(exchange);
            let theirs = pasts[other].clone();
            pasts[at].merge(&theirs);
            pasts[other] = pasts[at].clone();
            block_on(cluster.exchange(ids[at], ids[other]))
        } else {
            continue;
        };
        result
            .map_err(|error| format!("got {error:?} from a known leader, expected `Ok` (1.5)"))?;

        for (leader, past) in cluster.leaders().iter().zip(&pasts) {
            let shown = leader.data.get(KEY).into_iter();
            let found = shown.flat_map(|it| it.value.split(' ').map(parse_value));
            past.check(&leader.id, &found.collect())?;
        }
    }
    Ok(())
}
