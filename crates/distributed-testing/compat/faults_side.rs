// The released version of `fail_points_side.rs`, for overlays that include it under this name.

// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::Call;
use api::{DatabaseService, FailPoint, FailPointRegistry};

/// Two registries, a fail point that was looked up at the start, and a database.
pub struct Program {
    registries: [FailPointRegistry; 2],
    early: Option<FailPoint>,
    database: DatabaseService,
}

impl Default for Program {
    fn default() -> Self {
        let registries = [FailPointRegistry::new(), FailPointRegistry::new()];
        registries[0].cfg("early", false);
        Self {
            early: registries[0].get("early"),
            database: DatabaseService::new(registries[0].clone()),
            registries,
        }
    }
}

/// The rule that decides what `get` of this registry finds after the call. The database uses
/// registry 0.
fn rule_for_get(call: &Call, asked: usize) -> &'static str {
    match call {
        Call::Cfg { registry, .. } if *registry == asked => {
            "`cfg(name, enabled)` registers the fail point of exactly that name if it is missing, and enables or \
             disables it. Clones of the registry see the change. (1.9)"
        }
        Call::Hit { registry, .. } if *registry == asked => {
            "`hit` must neither register a fail point nor change one. (1.9)"
        }
        Call::EnableFail(_) | Call::DisableFail(_) if asked == 0 => {
            "`enable_fail` and `disable_fail` set the named fail point in the registry that the database was given, \
             here registry 0. (1.9, 1.10)"
        }
        Call::NewDatabase | Call::Write(..) | Call::WriteAll(_) if asked == 0 => {
            "`DatabaseService::new` registers `db_write_fail` and `db_read_timeout` in its registry, here registry \
             0. It leaves them unchanged if they exist. (1.9)"
        }
        _ => {
            "Two registries share nothing, so a fail point that is set in one must not appear in the other. (1.9)"
        }
    }
}

impl Side<Call> for Program {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let fails = "`hit(name)` fails only if the fail point with that name is enabled in this registry. A \
                     registry shares its fail points with its clones, but not with other registries. (1.9)";
        let writes = "A write calls `hit` on the fail point `db_write_fail` once for each pair. If one of those \
                      calls fails, the write returns an error. (1.9)";
        match call {
            Call::Cfg {
                registry,
                name,
                enabled,
            } => self.registries[*registry].clone().cfg(name, *enabled),
            Call::Hit { registry, name } => {
                view.equal("hit()", self.registries[*registry].hit(name), fails);
            }
            Call::EnableFail(name) => self.database.enable_fail(name),
            // `disable_fail` may or may not register an unknown name, so skip the call.
            Call::DisableFail(name) if self.registries[0].get(name).is_none() => {}
            Call::DisableFail(name) => self.database.disable_fail(name),
            Call::NewDatabase => self.database = DatabaseService::new(self.registries[0].clone()),
            Call::Write(key, value) => {
                view.equal("write()", self.database.write(key, value), writes)
            }
            Call::WriteAll(pairs) => {
                view.equal("write_all()", self.database.write_all(pairs), writes)
            }
        }
        for name in [
            "early",
            "late",
            "Late ",
            "",
            "db_write_fail",
            "db_read_timeout",
        ] {
            for (index, registry) in self.registries.iter().enumerate() {
                let state = match registry.get(name).map(|point| point.is_enabled()) {
                    None => "not registered",
                    Some(true) => "enabled",
                    Some(false) => "disabled",
                };
                let rule = rule_for_get(call, index);
                view.text(
                    format!("get({name:?}) of registry {index}"),
                    state.to_owned(),
                    rule,
                );
            }
        }
        let early = self.early.as_ref().map(FailPoint::is_enabled);
        let name =
            "is_enabled() of the FailPoint that get(\"early\") of registry 0 returned at the start";
        view.equal(name, early, "A `FailPoint` that `get` returned earlier must reflect later changes to that point. (1.2)");
        for key in ["a", "A ", ""] {
            let read = self.database.read(key);
            let rule = match read {
                Ok(_) => {
                    "While the fail point `db_read_timeout` is disabled, `read` returns the value from the last \
                     successful write of the key. (1.9)"
                }
                Err(_) => {
                    "`read` must fail while the fail point `db_read_timeout` is enabled. (1.9)"
                }
            };
            view.equal(format!("read({key:?})"), read, rule);
        }
    }
}
