// Included once for each side of the comparison, which is `api` there.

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
            // Whether it registers an unknown name is open.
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
                let rule = "`cfg` registers and sets a fail point in one registry and its clones, and `hit` \
                            registers nothing. `DatabaseService::new` (here on registry 0) registers \
                            `db_write_fail` and `db_read_timeout` only if they are missing. (1.9)";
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
            let rule = "`read` fails while the fail point `db_read_timeout` is enabled. At all other times, \
                        `read` returns the value from the last successful write of the key. (1.9)";
            view.equal(format!("read({key:?})"), self.database.read(key), rule);
        }
    }
}
