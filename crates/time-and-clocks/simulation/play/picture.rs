//! Each clock, its bounds and its last timestamp, by their distance from the true time.

use stories::picture::{Item, Lane, Mark, Part, Picture, Shape, Span, Viewpoint};

use super::address::{Address, Write, format_stamp};
use super::machine::{ERROR_OF_C, shown, shown_ms};
use super::reading::Reading;
use super::server::Server;

const TITLE: &str = "Distance from the true time (logarithmic)";

fn span(from: i128, to: i128, item: Item) -> Span {
    let narrow = |ms: i128| ms.clamp(i64::MIN.into(), i64::MAX.into()) as i64;
    Span::new(narrow(from), narrow(to), item)
}

fn point(ms: i128, item: Item) -> Span {
    span(ms, ms, item)
}

fn offset(ms: i128) -> String {
    let sign = if ms < 0 { '−' } else { '+' };
    let ms = ms.abs();
    match ms {
        0 => "0 ms".to_owned(),
        1..1_000 => format!("{sign}{ms} ms"),
        1_000..120_000 => format!("{sign}{:.1} s", ms as f64 / 1_000.0),
        _ => format!("{sign}{:.0} min", ms as f64 / 60_000.0),
    }
}

fn bounds(reading: &Reading, at: Viewpoint<'_>) -> Option<Span> {
    let (earliest, latest) = reading.bounds_ms?;
    let from = earliest - reading.true_ms;
    let to = latest - reading.true_ms;
    let item = Item::new(format!("±{} ms", (to - from) / 2)).colour(at.id);
    let item = item.mark_if(reading.check(at.name()).is_err(), Mark::Wrong);
    Some(span(from, to, item))
}

fn stamp(address: &Address, true_ms: i128, at: Viewpoint<'_>) -> Option<Span> {
    let lead = shown_ms(address.last_stamp?.wall_ms) - true_ms;
    let item = Item::new(offset(lead)).colour(at.id);
    Some(point(
        lead,
        item.mark_if(address.check_lead().is_err(), Mark::Wrong),
    ))
}

fn writes(address: &Address) -> Vec<Item> {
    let item = |write: &Write| Item::value(&write.text).note(format_stamp(write.stamp));
    let lost = address
        .lost
        .iter()
        .map(|(new, _)| item(new).mark(Mark::Missing));
    address.winner.iter().map(item).chain(lost).collect()
}

pub(super) fn of(server: &Server, at: Viewpoint<'_>) -> Picture {
    let name = at.name();
    let true_ms = shown(server.machine.true_time());
    let skew = server.machine.wall_ms() - true_ms;

    // All servers share one axis, so only the first draws the time servers.
    let mut lanes = Vec::new();
    if at.id == 1 {
        let right = point(0, Item::new("A, B"));
        let wrong = point(ERROR_OF_C.as_millis() as i128, Item::new("C"));
        lanes.push(Lane::new("NTP servers", [right, wrong]));
    }
    let wall = point(skew, Item::new(offset(skew)).colour(at.id));
    lanes.push(Lane::new(format!("{name}'s clock"), [wall]));
    let bounds = server.reading.as_ref().and_then(|it| bounds(it, at));
    lanes.push(Lane::new(format!("{name}'s bounds"), bounds));

    // A server that is alone has no use for a hybrid clock.
    if at.names.len() == 1 {
        let axis = Part::offsets(TITLE, "true time", lanes);
        return Picture::new(Shape::Clock, "").with(axis);
    }

    let address = server.address.as_ref();
    let stamp = address.and_then(|it| stamp(it, true_ms, at));
    lanes.push(Lane::new(format!("{name}'s stamp"), stamp));
    let writes = address.map(writes).unwrap_or_default();
    Picture::new(Shape::Clock, "")
        .with(Part::offsets(TITLE, "true time", lanes))
        .with(Part::items(
            "The address, with its hybrid timestamp",
            writes,
        ))
}
