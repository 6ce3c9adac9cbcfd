//! A worker that runs tests, one at a time, as often as it is asked.

use std::fs::{self, File};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};

use nix::libc;

use super::super::ask::{Ask, RunnerSpec};
use super::super::error::{During, Trouble};
use super::super::outcome::Observation;
use super::super::profile::Profile;
use super::super::proof;
use super::super::watched::Bounds;
use super::super::wire::{self, Reply};
use super::attend::{environment, texts, watch};
use super::child::{self, Image, Launch};
use super::enclosure::{Shutdown, become_reaper, enclose, or_refuse, send_reply};
use super::landlock_rules::Landlock;
use super::namespace;
use super::root::{self, RootMounts};
use super::seccomp::{self, Filters};
use super::view::View;

/// Runs tests on request until the grader disconnects.
pub(crate) fn serve(owner: &mut UnixStream, tests: RunnerSpec) -> Result<(), Shutdown> {
    let opened = File::open(&tests.binary).and_then(child::seal);
    let image = match opened {
        Ok(image) => image,
        Err(error) => {
            let errno = error.raw_os_error().unwrap_or(libc::EIO);
            return send_reply(owner, &Reply::NoBinary { errno });
        }
    };
    let prepared = prepare_tests(owner, tests, image)?;
    let mut worker = or_refuse(owner, prepared)?;
    send_reply(
        owner,
        &Reply::Ready {
            private_proc: false,
        },
    )?;
    loop {
        let (ask, arguments): (Ask, Vec<String>) = wire::receive(owner).map_err(|_| Shutdown)?;
        let reply = match worker.answer(owner, &ask, arguments) {
            Ok(observation) => Reply::Observed(Box::new(observation)),
            Err(trouble) => Reply::Failed(trouble),
        };
        send_reply(owner, &reply)?;
    }
}

/// The state that a worker keeps between tests.
struct TestWorker {
    launch: Launch,
    view: View,
    loopback: bool,
    urandom: File,
    alone: bool,
}

/// Builds the Landlock rules for a test.
pub(crate) fn landlock_for_tests(
    view: &View,
    loopback: bool,
    scratch: bool,
) -> Result<Landlock, Trouble> {
    // A private network has only the loopback interface. Without one, all ports are blocked.
    let landlock_rules = Landlock::new(view, loopback, false)?.allow_basics()?;
    if scratch {
        landlock_rules.allow_scratch()
    } else {
        Ok(landlock_rules)
    }
}

fn prepare_tests(
    owner: &mut UnixStream,
    tests: RunnerSpec,
    image: OwnedFd,
) -> Result<Result<TestWorker, Trouble>, Shutdown> {
    let full = tests.profile == Profile::Full;
    let urandom = or_refuse(
        owner,
        File::open("/dev/urandom").during("opening /dev/urandom"),
    )?;
    let view = or_refuse(owner, View::of_libraries().during("looking for libraries"))?;
    let own_user = namespace::drop_superuser();
    let own_user = or_refuse(owner, own_user)?;
    if full {
        let mounts = RootMounts {
            scratch_mib: tests.limits.scratch_mib,
            proc: false,
        };
        enclose(owner, &view, mounts, tests.loopback)?;
    } else {
        or_refuse(owner, become_reaper())?;
    }
    Ok((|| {
        seccomp::map_pinned_path()?;
        let scratch = full && tests.limits.scratch_mib > 0;
        let landlock_rules = landlock_for_tests(&view, tests.loopback, scratch)?;
        let launch = Launch {
            image: Image::Sealed(image),
            arguments: Vec::new(),
            environment: environment(&tests.environment)?,
            folder: PathBuf::from("/"),
            limits: tests.limits,
            threads: child::thread_limit(&tests.limits, full || own_user),
            landlock_rules,
            filters: Filters::for_tests(tests.loopback)?,
        };
        Ok(TestWorker {
            launch,
            view,
            loopback: tests.loopback,
            urandom,
            alone: full,
        })
    })())
}

impl TestWorker {
    fn answer(
        &mut self,
        owner: &UnixStream,
        ask: &Ask,
        arguments: Vec<String>,
    ) -> Result<Observation, Trouble> {
        self.launch.arguments = texts(["test".to_owned()].into_iter().chain(arguments))?;
        let (ours, theirs, nonce) = proof::open_channel(&mut self.urandom, ask)?;
        let child = child::start(&self.launch, theirs.into(), self.alone)?;
        let bounds = Bounds::new(&self.launch.limits, ask.deadline);
        let watched = watch(owner, child, Some(ours.into()), bounds)?;
        let scratch_mib = self.launch.limits.scratch_mib;
        if self.alone && scratch_mib > 0 && holds_something(Path::new("/tmp")) {
            root::renew_scratch(scratch_mib)?;
            // Landlock's rules refer to files and not to paths, so the new folder needs new rules.
            self.launch.landlock_rules = landlock_for_tests(&self.view, self.loopback, true)?;
        }
        Ok(proof::observation(watched, &nonce))
    }
}

fn holds_something(folder: &Path) -> bool {
    fs::read_dir(folder).map_or(true, |mut entries| entries.next().is_some())
}
