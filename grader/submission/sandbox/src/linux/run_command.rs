//! A worker that runs one command.

use std::fs::File;
use std::os::unix::net::UnixStream;

use super::super::command::Command;
use super::super::error::{During, Trouble};
use super::super::profile::Profile;
use super::super::watched::Bounds;
use super::super::wire::Reply;
use super::attend::{c_environment, c_strings, watch};
use super::child::{self, Image, Launch};
use super::enclosure::{Shutdown, become_reaper, enclose, or_refuse, send_reply};
use super::landlock_rules::Landlock;
use super::namespace::become_user;
use super::root::RootMounts;
use super::seccomp::Filters;
use super::view::{Access, View};

/// Runs the command, and sends the result to the grader.
pub(crate) fn serve(
    grader: &mut UnixStream,
    profile: Profile,
    command: &Command,
) -> Result<(), Shutdown> {
    let view = match build_view(command) {
        Ok(view) => view,
        Err(trouble) => return send_reply(grader, &Reply::Failed(trouble)),
    };
    let full = profile == Profile::Full;
    let mut proc = command.private_proc;
    if full {
        let mounts = RootMounts {
            scratch_mib: command.limits.scratch_mib,
            proc,
        };
        proc = enclose(grader, &view, mounts, false)?;
    } else {
        if let Some(user) = command.user {
            or_refuse(grader, become_user(user).during(Trouble::USER_STEP))?;
        }
        or_refuse(grader, become_reaper())?;
    }
    let launch = or_refuse(grader, prepare_launch(command, &view, profile, proc))?;
    let result = File::open("/dev/null")
        .during("opening /dev/null")
        .and_then(|stdin| {
            let child = child::start(&launch, stdin.into(), full)?;
            let bounds = Bounds::new(&command.limits, command.deadline);
            watch(grader, child, None, bounds)
        });
    let reply = match result {
        Ok(watched) => Reply::Finished(Box::new(watched.into_output())),
        Err(trouble) => Reply::Failed(trouble),
    };
    send_reply(grader, &reply)
}

fn build_view(command: &Command) -> Result<View, Trouble> {
    let mut view = View::default();
    for path in &command.readable {
        view.add_if_there(path, Access::Read)
            .during(&format!("mounting {}", path.display()))?;
    }
    if let Some(path) = &command.writable {
        view.add(path, Access::Write)
            .during(&format!("mounting {}", path.display()))?;
    }
    Ok(view)
}

fn landlock_for_command(view: &View, proc: bool, scratch: bool) -> Result<Landlock, Trouble> {
    let mut landlock_rules = Landlock::new(view, false, true)?.allow_basics()?;
    if proc {
        landlock_rules = landlock_rules.allow_proc()?;
    }
    if scratch {
        landlock_rules = landlock_rules.allow_scratch()?;
    }
    Ok(landlock_rules)
}

fn prepare_launch(
    command: &Command,
    view: &View,
    profile: Profile,
    proc: bool,
) -> Result<Launch, Trouble> {
    let full = profile == Profile::Full;
    let scratch = full && command.limits.scratch_mib > 0;
    let landlock_rules = match profile {
        Profile::Unprivileged => None,
        _ => Some(landlock_for_command(view, proc, scratch)?),
    };
    let mut variables = command.environment.clone();
    let has_temp_folder = full || variables.iter().any(|(name, _)| name == "TMPDIR");
    if !has_temp_folder && let Some(folder) = &command.writable {
        // There is no private /tmp, and the command may not use the host's.
        variables.push(("TMPDIR".to_owned(), folder.display().to_string()));
    }
    let program = command.program.display().to_string();
    let arguments = c_strings(
        [program]
            .into_iter()
            .chain(command.arguments.iter().cloned()),
    )?;
    Ok(Launch {
        image: Image::Path(arguments[0].clone()),
        arguments,
        environment: c_environment(&variables)?,
        folder: command.folder.clone(),
        limits: command.limits,
        threads: child::thread_limit(&command.limits, full),
        landlock_rules,
        filters: Filters::of(profile, Filters::for_commands)?,
    })
}
