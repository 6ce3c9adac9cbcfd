//! Plays random moves, to find bugs that no story covers.
//!
//! Stored seeds and exam sheets depend on these moves, so the order of the random draws must not
//! change. The playground has a search of its own.

use spacetime::story::Finding;
use testbed::rerun::{self, Search, Task};
use testbed::{Random, minimise, seed_for};

use crate::game::{Game, Start, Stop};
use crate::guard::{TIME_LIMIT, within};
use crate::steered::Protocol;
use crate::words;

pub(crate) const RUNS: usize = 100;
const MOVES_PER_RUN: usize = 80;

/// A failing run, shrunk to the moves that it needs.
pub(crate) struct Counterexample {
    pub(crate) seed: u64,
    pub(crate) start: Start,
    pub(crate) moves: Vec<String>,
    pub(crate) finding: Finding,
}

pub(crate) fn search(protocol: &Protocol) -> Option<Counterexample> {
    (0..RUNS).find_map(|run| try_seed(protocol, seed_for(&format!("random run {run}")).as_u64()))
}

pub(crate) fn try_seed(protocol: &Protocol, seed: u64) -> Option<Counterexample> {
    let start = Start::Nodes(words::split(protocol.vocabulary.nodes));
    let context = format!("the random moves of seed {seed:#018x}");
    let mut random = Random::from_seed(seed);
    let mut numbers = 1..=MOVES_PER_RUN;
    let mut draw = |game: &Game| Some(draw_move(protocol, game, &mut random, numbers.next()?));

    let search = Search::begin();
    let failure = match search.task() {
        Task::Search => within(TIME_LIMIT, &context, || {
            play_until_failure(protocol, &start, &mut draw)
        })
        .map(|failure| shrink(protocol, &start, failure, &context)),
        Task::Skip => None,
        Task::Only(run) => replay(
            protocol,
            &start,
            run.lines().map(str::to_owned).collect(),
            &context,
        ),
    };
    if let Some(Failure { moves, .. }) = &failure {
        rerun::start_run(&|| moves.join("\n"));
    }
    search.end(failure.is_some());

    let Failure { moves, finding } = failure?;
    Some(Counterexample {
        seed,
        start,
        moves,
        finding,
    })
}

/// The moves of a run up to its first finding, and that finding.
pub(crate) struct Failure {
    pub(crate) moves: Vec<String>,
    pub(crate) finding: Finding,
}

/// Plays `moves` in a new game, and returns their failure if they have one. `context` names the run
/// if the code hangs.
pub(crate) fn replay(
    protocol: &Protocol,
    start: &Start,
    moves: Vec<String>,
    context: &str,
) -> Option<Failure> {
    let mut moves = moves.into_iter();
    within(TIME_LIMIT, context, || {
        play_until_failure(protocol, start, &mut |_| moves.next())
    })
}

/// Removes every move that the failure does not need.
pub(crate) fn shrink(
    protocol: &Protocol,
    start: &Start,
    mut best: Failure,
    context: &str,
) -> Failure {
    let is_broken_guarantee = best.finding.is_broken_guarantee();
    minimise(
        best.moves.clone(),
        &mut |moves| match replay(protocol, start, moves.to_vec(), context) {
            Some(shorter) if shorter.finding.is_broken_guarantee() == is_broken_guarantee => {
                best = shorter;
                Some(true)
            }
            _ => Some(false),
        },
    );
    best
}

/// Plays the moves that `next` returns until there is a finding. Moves that the game refuses are
/// left out of the result.
fn play_until_failure(
    protocol: &Protocol,
    start: &Start,
    next: &mut dyn FnMut(&Game) -> Option<String>,
) -> Option<Failure> {
    rerun::start_run(&String::new);
    let mut moves = Vec::new();
    let mut game = match Game::new(protocol, start) {
        Ok(game) => game?,
        Err(Stop::Failed(finding)) => return Some(Failure { moves, finding }),
        Err(stop) => {
            let finding = Finding::Stalled(stop.to_string());
            return Some(Failure { moves, finding });
        }
    };
    while game.frame.findings.is_empty() {
        let line = next(&game)?;
        rerun::extend_run(&|| format!("{line}\n"));
        match game.play(&line) {
            Ok(()) => {}
            Err(Stop::Failed(finding)) => game.frame.findings.push(finding),
            Err(Stop::Invalid(_) | Stop::Refused(_)) => continue,
        }
        moves.push(line);
    }
    let finding = game.frame.findings.remove(0);
    Some(Failure { moves, finding })
}

fn pick<'a, T>(random: &mut Random, items: &'a [T]) -> Option<&'a T> {
    items.get(random.below(items.len().max(1)))
}

/// Draws a move. `number` makes its values and names unique. A move selects messages by their link
/// rather than their number, so that it keeps its meaning when an earlier move is removed.
pub(crate) fn draw_move(
    protocol: &Protocol,
    game: &Game,
    random: &mut Random,
    number: usize,
) -> String {
    loop {
        let node = random.below(game.names.len());
        let name = &game.names[node];
        let link = pick(random, &game.in_flight)
            .map(|message| format!("{} {}", game.names[message.from], game.names[message.to]));
        let down = game.frame.nodes.iter().find(|node| node.is_down);

        // If the drawn kind of move is impossible now, draw again.
        let drawn = match random.below(50) {
            0..14 => link.map(|link| format!("deliver {link}")),
            14..21 => link.map(|link| format!("settle {link}")),
            21..23 => link.map(|_| "settle".to_owned()),
            23..26 => link.map(|link| format!("drop {link}")),
            26..28 => link.map(|link| format!("keep {link} as late{number}")),
            28..30 => pick(random, &game.kept.keys().collect::<Vec<_>>())
                .map(|kept| format!("release {kept}")),
            30..36 => {
                pick(random, &game.timers(node)).map(|timer| format!("timeout {name} {timer}"))
            }
            36..45 => pick(random, &(protocol.sample_inputs)(number, &game.names))
                .map(|input| format!("do {name} {input}")),
            45..48 => down.map(|node| format!("restart {}", node.name)),
            48 => down.is_none().then(|| format!("crash {name}")),
            _ => Some(format!("wait {}s", 1 + random.below(10))),
        };
        if let Some(line) = drawn {
            return line;
        }
    }
}
