//! Compiling in the profile `full` inside a container.
//!
//! Docker and Kubernetes cover parts of `/proc`, and the kernel then refuses the sandbox a `/proc`
//! of its own. Without `/proc/self/exe`, `rustc` does not find its libraries, and the toolchain's
//! `ld.lld` does not find the linker.

use std::sync::LazyLock;

use sandbox::{Command, Profile};

use super::recipe::Recipe;

static HAS_NO_PROC: LazyLock<bool> =
    LazyLock::new(|| sandbox::probe().is_ok_and(|machine| !machine.private_proc));

/// Adapts the compiler's `command` to work without `/proc`, if the sandbox cannot provide one in
/// this `profile`.
pub(super) fn adapt(command: Command, recipe: &Recipe, profile: Profile) -> Command {
    if profile != Profile::Full || !*HAS_NO_PROC {
        return command;
    }
    let libraries = recipe.sysroot.join("lib");
    command
        .env("LD_LIBRARY_PATH", libraries.display().to_string())
        .arg("-Clink-arg=-fuse-ld=bfd")
}
