//! `service-discovery-ops` against etcd, Consul and dnsmasq, each of which is also killed and
//! restarted.

use std::time::{Duration, Instant};

use futures_util::FutureExt as _;
use libtest_mimic::{Failed, Trial};
use real_peers::test;
use tokio::runtime::Builder;
use tokio::time::{sleep, timeout};

mod consul;
mod dns;
mod doubles;
mod etcd;
mod load;
mod pitfalls;
pub mod servers;
mod unified;

/// How long an effect may take, on a busy machine.
const DEADLINE: Duration = Duration::from_secs(60);

pub fn tests() -> Vec<Trial> {
    vec![
        trial(
            "etcd answers as the handout says",
            &["etcd"],
            etcd::keys_and_leases,
        ),
        trial(
            "etcd is killed under load: a watch has each confirmed write once",
            &["etcd"],
            etcd::killed_under_load,
        ),
        trial(
            "etcd compacts, and loses its data: watch and registration recover",
            &["etcd"],
            etcd::compacted_and_wiped,
        ),
        trial(
            "one of three members of etcd is killed under load",
            &["etcd"],
            etcd::member_killed,
        ),
        trial(
            "Consul's checks decide what is found, and it is killed under load",
            &["consul"],
            consul::checked_and_killed,
        ),
        trial(
            "dnsmasq serves 70 records, and is killed under load",
            &["dnsmasq"],
            dns::ordered_and_killed,
        ),
        trial(
            "a killed backend hides no other",
            &["etcd", "consul", "dnsmasq"],
            unified::killed_in_turn,
        ),
        trial(
            "a watch of etcd gets a deletion at the compacted revision, and catches up on 5 MB",
            &["etcd"],
            pitfalls::old_versions_of_etcd,
        ),
        trial(
            "a restore of etcd that has caught up shows only after a compaction",
            &["etcd"],
            pitfalls::restore_that_has_caught_up,
        ),
        trial(
            "Consul keeps similar keys apart, replaces checks, and lists 40 instances in DNS",
            &["consul"],
            pitfalls::defaults_of_consul,
        ),
        trial(
            "an answer that Consul has filtered is a refusal",
            &[],
            pitfalls::filtered_answers_are_refusals,
        ),
        trial(
            "the JSON of another server than etcd is an error",
            &[],
            pitfalls::foreign_json_is_an_error,
        ),
        trial(
            "a watch of Consul limits the rate of its queries",
            &[],
            pitfalls::queries_have_a_rate_limit,
        ),
        trial(
            "the double of etcd answers as the server does",
            &["etcd"],
            doubles::etcd::compare,
        ),
        trial(
            "the double of Consul answers as the server does",
            &["consul"],
            doubles::consul::compare,
        ),
        trial(
            "the double of a name server answers as dnsmasq does",
            &["dnsmasq"],
            doubles::dns::compare,
        ),
        trial(
            "the doubles name the calls that they lack",
            &[],
            doubles::lacking_calls_are_named,
        ),
    ]
}

/// Creates an async test. Its body gets its own thread, so that spawned tasks keep running while it
/// waits for a server to start.
fn trial<F: Future<Output = Result<(), Failed>> + 'static>(
    name: &str,
    programs: &[&str],
    body: fn() -> F,
) -> Trial {
    test(name, programs, move || {
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()?;
        // Boxed, so that the runtime is compiled once and not for each test.
        runtime.block_on(body().boxed_local())
    })
}

/// Polls until `holds` returns true, and panics after [`DEADLINE`].
async fn until(expected: &str, mut holds: impl AsyncFnMut() -> bool) {
    let started = Instant::now();
    while !holds().await {
        assert!(
            started.elapsed() < DEADLINE,
            "expected within {DEADLINE:?}: {expected}"
        );
        sleep(Duration::from_millis(20)).await;
    }
}

async fn in_time<T>(expected: &str, future: impl Future<Output = T>) -> T {
    let output = timeout(DEADLINE, future).await;
    output.unwrap_or_else(|_| panic!("expected within {DEADLINE:?}: {expected}"))
}
