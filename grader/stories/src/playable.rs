//! What an exercise provides so that it can be played.

use testbed::{Boot, Check, Cluster, NodeId, Process, World};

use crate::caption::Step;
use crate::fact_text::changed_facts;
use crate::instant_message::InstantMessage;
use crate::links::Links;
use crate::pacing::Playground;
use crate::picture::{Picture, Viewpoint};
use crate::words;

/// A process that stories and the prompt can steer. A message is shown in its `Debug` form, so keep
/// that short.
pub trait Playable: Process + 'static {
    /// The names of the nodes in a new game and in random runs, separated by spaces. The first has
    /// the id 1.
    const NODES: &str;
    /// A few sentences for `help`: what the nodes are, how to read their states, and a first move
    /// to try.
    const INTRODUCTION: &str;
    /// The settings and notation that an exam sheet explains, so that a reader who has the handout
    /// can judge a run.
    const LEGEND: &str = Self::INTRODUCTION;
    /// The kinds of messages. A request and its response are of one kind.
    const KINDS: &[&str];
    /// The names of the timers. `timeout NODE` fires the first.
    const TIMERS: &[&str] = &[];
    /// The usage and the help text of everything that may follow `do NODE`, such as
    /// `("propose COMMAND", "a client proposes a command")`.
    const INPUTS: &[(&str, &str)];
    /// Extra commands, each with its usage, its help text and its expansion. In the expansion, `$1`
    /// is the first argument, and `$*` is all of them.
    const SHORTHANDS: &[(&str, &str, &str)] = &[];
    /// Why a node that has crashed must stay down, if it must.
    const NO_RESTART: Option<&str> = None;
    /// How the page words inputs, timers and shorthands:
    /// `("do @1 propose $2", "A client proposes $2 to @1.")`. The first pattern that fits a move is
    /// used. `$1` stands for a word, `@1` for the name of a node, and `$*` or `@*` for all
    /// remaining ones. If `@1` appears twice in a pattern, it must be the same node. A shorthand
    /// without a sentence is shown command by command.
    const SENTENCES: &[(&str, &str)] = &[];
    /// For each guarantee, the sentence with which the page's verdict begins when that guarantee
    /// breaks, such as `("no write is lost", "A confirmed write was lost.")`.
    const HARMS: &[(&str, &str)] = &[];
    /// A few sentences above a counterexample, which explain the protocol's terms to a reader who
    /// does not know it.
    const BACKGROUND: &str = "";

    /// Creates a cluster with one node for each name. The error says which nodes the protocol
    /// needs.
    fn cluster(names: &[String]) -> Result<Cluster<Self>, String>;

    /// Adds the guarantees with [`World::invariant`]. No sequence of commands may break them on a
    /// correct solution.
    fn guarantees(world: &mut World<Self>, names: &[String]);

    /// Returns the kind of a message, which must be one of [`Playable::KINDS`].
    fn kind(message: &Self::Message) -> &'static str;

    /// Returns the text that stories and games show for a message. The default is its `Debug` form,
    /// which exam sheets always use.
    fn message_text(message: &Self::Message) -> String {
        format!("{message:?}")
    }

    /// Returns the name of a timer, which must be one of [`Playable::TIMERS`]. The default is the
    /// first word of its `Debug` form, in lower case.
    fn timer_name(timer: &Self::Timer) -> String {
        format!("{timer:?}")
            .to_lowercase()
            .chars()
            .take_while(char::is_ascii_alphabetic)
            .collect()
    }

    /// Parses the words after `do NODE`, the first of which names one of [`Playable::INPUTS`]. It
    /// should also refuse an input that no correct caller would give this node in its current
    /// state.
    fn input(&self, words: &[&str], names: &[String]) -> Result<Self::Input, String>;

    /// Returns the inputs from which a random run chooses, written as they would follow `do NODE`.
    /// Any that [`Playable::input`] refuses are skipped. `unique` differs in every move.
    fn sample_inputs(unique: usize, names: &[String]) -> Vec<String>;

    /// Returns the settings with which the cluster runs by itself in the web page.
    fn playground() -> Playground {
        Playground::new(Self::NODES)
    }

    /// What a client in the playground may ask of this node now, as it would follow `do NODE`. In
    /// each turn, one input is chosen among those of all nodes. `turn` counts from 1.
    fn client_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        Self::sample_inputs(turn, names)
    }

    /// Replaces [`Playable::client_inputs`] in two out of three runs with random faults. Return
    /// requests that collide, such as writes to a single key, and the faults that only this
    /// simulation can inject, such as a full disk.
    fn stress_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        self.client_inputs(turn, names)
    }

    /// The label and the input of each button that the page has for this node. They must suffice to
    /// win every hunt. In an input, `#` becomes a number that is new in each move, and the word `@`
    /// a letter. `{label=a|b}` lets the reader pick one word, and `[label=a|b]` one or more;
    /// [`pick_one`](crate::pick_one) and [`pick_many`](crate::pick_many) write these. If no node
    /// has a button, the page offers [`Playable::sample_inputs`].
    ///
    /// A node's buttons never change, but each is disabled while `input` would refuse it.
    fn buttons(_node: &str, _names: &[String]) -> Vec<(&'static str, String)> {
        Vec::new()
    }

    /// What a sentence calls the node with this name, such as "replica 2" or "the bank".
    fn title(name: &str) -> String {
        if name.starts_with(char::is_uppercase) {
            name.to_owned()
        } else {
            format!("node {name}")
        }
    }

    /// Returns the cut links, for nodes that share their state instead of sending messages. All
    /// nodes must return the same [`Links`], and must let nothing cross a cut.
    fn links(&self) -> Option<Links> {
        None
    }

    /// Returns the messages that the node's last move has exchanged outside the simulated network,
    /// and forgets them.
    #[doc(hidden)]
    fn take_instant_messages(&self) -> Vec<InstantMessage> {
        Vec::new()
    }

    /// Returns the name and the role of each party that is drawn beside these nodes, and that only
    /// exchanges instant messages with them.
    #[doc(hidden)]
    fn outsiders(_names: &[String]) -> Vec<(&'static str, &'static str)> {
        Vec::new()
    }

    /// Returns the names and values in the node's row of the table. Stories can check only these
    /// facts. Each name must be a single word.
    fn facts(&self) -> Vec<(&'static str, String)>;

    /// Says what the last event means for this node. The page calls it for the node that has taken
    /// the step, and for any other node whose facts have changed. It must not change the node. By
    /// default, it lists the changed facts.
    ///
    /// A restart always gets the default caption. This method must not panic, because in the book a
    /// panic ends the simulation.
    fn caption(&self, step: &mut Step<'_, Self>) {
        if let Some(facts) = changed_facts(step.before, step.after) {
            step.announce(format!("ends up with {facts}"));
        }
    }

    /// How the web page draws the node. It must not change the node, and no story depends on it.
    ///
    /// If this method panics, for example on a learner's `todo!()`, the node keeps its previous
    /// picture and the run continues. A node that is down keeps its picture too, but is dimmed.
    fn picture(&self, _at: Viewpoint<'_>) -> Picture {
        Picture::default()
    }

    /// Returns the simulations whose seeds appear in grade reports. If there are none, a seed
    /// selects a run of random moves.
    fn scenarios() -> Vec<Scenario<Self>> {
        Vec::new()
    }
}

type Script<P> = Box<dyn Fn(&mut World<P>) -> Check>;

/// A simulation that the hidden tests run too.
pub struct Scenario<P: Process> {
    pub(crate) name: String,
    pub(crate) cluster: Cluster<P>,
    pub(crate) script: Script<P>,
}

impl<P: Process> Scenario<P> {
    /// Creates a scenario. `name` completes the phrase "fails with …" in a report.
    pub fn new(
        name: impl Into<String>,
        cluster: Cluster<P>,
        script: impl Fn(&mut World<P>) -> Check + 'static,
    ) -> Self {
        Self {
            name: name.into(),
            cluster,
            script: Box::new(script),
        }
    }
}

/// Creates a cluster whose nodes keep their memory in a crash, if their `persist` returns them.
/// `create` gets a node's name.
pub fn lasting_cluster<P: Process<Durable = Option<P>>>(
    names: &[String],
    create: impl Fn(&str) -> P + 'static,
) -> Cluster<P> {
    let names = names.to_vec();
    Cluster::new(names.len() as u64, move |boot: Boot<Option<P>>| {
        let name = &names[boot.id as usize - 1];
        boot.durable.unwrap_or_else(|| create(name))
    })
}

/// Returns the id of the node with this name. The error suggests valid names.
pub fn node_named(name: &str, names: &[String]) -> Result<NodeId, String> {
    words::position("node", name, names).map(|index| index as NodeId + 1)
}
