//! The commands that stories and players can give to the store.

/// The usage and the help text of everything that may follow `do NODE`.
pub(super) const INPUTS: &[(&str, &str)] = &[
    ("write KEY…", "Ana or Ben writes a new value to these keys"),
    ("read KEY…", "Ana or Ben reads these keys"),
    ("move SHARD GROUP", "ops moves a shard"),
    (
        "depose NODE",
        "a group gets a new leader, but this node goes on talking to the old one",
    ),
    ("dismiss", "the group's old leader steps down"),
];

/// The usage and the help text of each shorthand, and the line of a story that it stands for.
pub(super) const SHORTHANDS: &[(&str, &str, &str)] = &[
    (
        "tick",
        "give every node a tick",
        "timeout ctl; timeout g1; timeout g2; timeout g3; timeout ana; timeout ben; timeout ops",
    ),
    // Unlike `settle`, this also ends for a design that asks again as soon as it is refused.
    (
        "talk",
        "deliver six rounds of messages and proposals",
        "deliver; deliver; deliver; deliver; deliver; deliver",
    ),
    (
        "finish CLIENT",
        "let the nodes talk and tick until this client has its answer, for 100 ticks at most",
        "until $1 state = idle: talk; talk; tick; talk; tick; talk; tick; talk; tick; talk; tick",
    ),
];

/// How the page describes each command. `@` marks the name of a node, and `$` any other argument.
pub(super) const SENTENCES: &[(&str, &str)] = &[
    ("do @1 write $2", "@1 writes to key $2."),
    (
        "do @1 write $*",
        "@1 writes to the keys $* in one transaction.",
    ),
    ("do @1 read $2", "@1 reads key $2."),
    ("do @1 read $*", "@1 reads the keys $* in one transaction."),
    ("do @1 move $2 @3", "@1 asks to move shard $2 to @3."),
    (
        "do @1 depose @2",
        "@1 gets a new leader, but @2 goes on talking to the old one.",
    ),
    ("do @1 dismiss", "The old leader of @1 steps down."),
    ("tick", "Every node gets a tick."),
    (
        "talk",
        "The nodes exchange messages, and log their proposals.",
    ),
];
