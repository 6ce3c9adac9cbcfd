//! Chooses the sandbox profile, based on what this machine supports.

use std::sync::Once;

use course::Course;
use formats::spec::{Permission, Spec};
use sandbox::{Capabilities, Profile};
use source::deep_stack::on_a_deep_stack;
use verdict::compile::try_toolchain;
use verdict::submission::HandIn;

use crate::args::GradeArgs;
use crate::exit::Failure;

/// The sandbox profile for untrusted code on this machine, and which exercises may run in it.
#[derive(Debug)]
pub struct Confinement {
    profile: Profile,
    /// The machine's capabilities, if it does not support `full`. This is `None` if it does, or if
    /// the user chose the profile.
    limited_machine: Option<Capabilities>,
    note: Once,
}

impl Confinement {
    /// Uses the profile that the user has `chosen`, or else the strictest one that works here.
    ///
    /// Fails if the machine's capabilities cannot be probed.
    pub fn new(chosen: Option<Profile>) -> Result<Self, Failure> {
        match chosen {
            Some(profile) => Ok(Self {
                profile,
                limited_machine: None,
                note: Once::new(),
            }),
            None => sandbox::probe()
                .map(Self::for_machine)
                .map_err(Failure::setup),
        }
    }

    fn for_machine(machine: Capabilities) -> Self {
        Self {
            // If the machine supports no sandbox, choose `full`, which refuses to start. With
            // `off`, untrusted code would run unconfined.
            profile: match machine.strictest() {
                Profile::Contained => Profile::Contained,
                Profile::Full | Profile::Unprivileged | Profile::Off => Profile::Full,
            },
            limited_machine: (!machine.supports(Profile::Full)).then_some(machine),
            note: Once::new(),
        }
    }

    /// The profile for the exercises that [`permits`](Self::permits) accepts.
    pub fn profile(&self) -> Profile {
        self.profile
    }

    /// Whether untrusted code for this exercise may run here. Tests that open sockets need a
    /// private network, which only `full` provides.
    pub fn permits(&self, spec: &Spec) -> bool {
        self.limited_machine.as_ref().is_none_or(|machine| {
            machine.supports(Profile::Contained) && !spec.permits(Permission::Network)
        })
    }

    /// Prints a note, at most once, if the machine forces a weaker profile than `full`.
    pub fn note_if_weaker(&self) {
        let Some(machine) = &self.limited_machine else {
            return;
        };
        self.note.call_once(|| {
            for lack in &machine.missing {
                anstream::eprintln!(
                    "note: submissions run in the sandbox profile `contained`, not `full`: this \
                     machine lacks {} ({}). A check confirmed that a submission cannot open your \
                     files or use sockets, but it can still see details of this machine. To get \
                     the profile `full`, {}",
                    lack.feature,
                    lack.reason,
                    lack.remedy
                );
            }
        });
    }

    /// Returns the error that explains why submissions for these `exercises` cannot run here, and
    /// what to do about it.
    pub fn refusal(&self, exercises: &[String]) -> Failure {
        let names: Vec<String> = exercises.iter().map(|name| format!("`{name}`")).collect();
        let names = names.join(", ");
        let (need, alternative) = match self.profile {
            Profile::Contained => (
                format!(
                    "The tests of {names} open sockets, so they need the sandbox profile `full`, \
                     which gives them a private network."
                ),
                " Exercises without sockets can be graded here: name them in the command.",
            ),
            Profile::Full | Profile::Unprivileged | Profile::Off => (
                format!("Submissions of {names} need a sandbox, and none works here."),
                "",
            ),
        };
        let missing: Vec<String> = self
            .limited_machine
            .iter()
            .flat_map(|machine| &machine.missing)
            .map(|lack| format!("  {}: {}; {}", lack.feature, lack.reason, lack.remedy))
            .collect();
        Failure::setup(format!(
            "this machine cannot confine submissions as strictly as required. {need} The machine \
             lacks:\n{}\nFix that, or grade on another machine.{alternative}",
            missing.join("\n")
        ))
    }
}

/// Returns the profile for the reference solutions and a learner's own code. They need no sandbox,
/// but we use one if it works, because its memory limit stops a runaway test.
pub(crate) fn profile_for_trusted_code(course: &Course) -> Profile {
    let profile = sandbox::probe().map_or(Profile::Off, |machine| machine.strictest());
    if profile.confines() && try_toolchain(course, profile).is_ok() {
        return profile;
    }
    // Other systems never have a sandbox. And if nothing can be built, grading will say why.
    if cfg!(target_os = "linux") && try_toolchain(course, Profile::Off).is_ok() {
        anstream::eprintln!(
            "note: grading without the sandbox, which does not work on this machine; only other \
             people's code needs it. `{} doctor` explains the problem.",
            sandbox::tools::command()
        );
    }
    Profile::Off
}

/// Returns the sandbox profile to grade in, which is the requested one or else the strictest that
/// works, and the exercises to grade. The list is fixed here so that a submission that changes
/// later cannot add an exercise that needs a stricter profile.
pub fn profile_and_exercises(
    course: &Course,
    arguments: &GradeArgs,
) -> Result<(Profile, Vec<String>), Failure> {
    let mut names = arguments.exercises.clone();
    let untrusted_paths = [
        &arguments.submission,
        &arguments.tests,
        &arguments.whole_class.class,
    ];
    if arguments.sandbox.is_none() && untrusted_paths.iter().all(|path| path.is_none()) {
        return Ok((profile_for_trusted_code(course), names));
    }
    let confinement = Confinement::new(arguments.sandbox)?;
    if confinement.limited_machine.is_none() {
        return Ok((confinement.profile, names));
    }
    if names.is_empty() {
        names = submitted_exercises(course, arguments);
    }
    if names.is_empty() {
        // No exercise was found in the submission. Grading will report why.
        return Ok((Profile::Full, names));
    }
    let refused: Vec<String> = names
        .iter()
        .filter_map(|name| course.exercise(name).ok())
        .filter(|exercise| !confinement.permits(&exercise.spec))
        .map(|exercise| exercise.name)
        .collect();
    if !refused.is_empty() {
        return Err(confinement.refusal(&refused));
    }
    if confinement.profile == Profile::Contained {
        confinement.note_if_weaker();
    }
    Ok((confinement.profile, names))
}

/// Lists the exercises that the submission contains, in course order. Without a single submission,
/// as when grading a class, it lists every exercise.
pub(crate) fn submitted_exercises(course: &Course, arguments: &GradeArgs) -> Vec<String> {
    let all = course.written().into_iter().map(str::to_owned);
    let Some(path) = &arguments.submission else {
        return all.collect();
    };
    let found = on_a_deep_stack(|| Some(HandIn::open(path).ok()?.exercises(course.entries())));
    let found = found.ok().flatten().unwrap_or_default();
    all.filter(|name| found.contains(name)).collect()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use course::Course;
    use sandbox::{Capabilities, Missing, Profile};

    use super::Confinement;

    #[test]
    fn a_machine_without_any_sandbox_permits_nothing_and_never_falls_back_to_off() {
        let course = Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap();
        let confinement = Confinement::for_machine(Capabilities {
            profiles: vec![Profile::Off],
            landlock_abi: 0,
            private_proc: false,
            missing: vec![Missing {
                feature: "Landlock".to_owned(),
                needed_by: vec![Profile::Full, Profile::Contained],
                reason: "the kernel does not offer it".to_owned(),
                remedy: "use Linux 5.13".to_owned(),
            }],
        });
        assert_eq!(confinement.profile(), Profile::Full);
        assert!(!confinement.permits(&course.exercise("vector-clock").unwrap().spec));
        let refusal = confinement.refusal(&["vector-clock".to_owned()]).message;
        for words in ["`vector-clock` need a sandbox", "use Linux 5.13"] {
            assert!(refusal.contains(words), "{refusal}");
        }
    }
}
