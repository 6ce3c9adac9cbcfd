//! Places each label of a diagram where it covers the least.

/// A point `(x, y)`, where y grows downwards.
pub(super) type Point = (f64, f64);

/// A rectangle in the diagram.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Area {
    pub(super) left: f64,
    pub(super) top: f64,
    pub(super) width: f64,
    pub(super) height: f64,
}

impl Area {
    fn overlaps(&self, other: &Self) -> bool {
        self.left < other.left + other.width
            && other.left < self.left + self.width
            && self.top < other.top + other.height
            && other.top < self.top + self.height
    }

    /// Returns the length of the part of a line segment that lies inside this area.
    fn covers(&self, (start, end): (Point, Point)) -> f64 {
        // The segment enters and leaves the area at these fractions of its length.
        let (mut enters, mut leaves) = (0.0_f64, 1.0_f64);
        for (from, to, low, size) in [
            (start.0, end.0, self.left, self.width),
            (start.1, end.1, self.top, self.height),
        ] {
            // If the segment is parallel to the other axis, these are infinite, with the correct
            // signs.
            let one = (low - from) / (to - from);
            let other = (low + size - from) / (to - from);
            enters = enters.max(one.min(other));
            leaves = leaves.min(one.max(other));
        }
        (leaves - enters).max(0.0) * (end.0 - start.0).hypot(end.1 - start.1)
    }
}

/// The parts of a diagram that have been placed so far.
pub(super) struct Occupied {
    /// The maximum width of the diagram.
    pub(super) width: f64,
    pub(super) arrows: Vec<(Point, Point)>,
    /// The areas covered by states and text.
    pub(super) areas: Vec<Area>,
}

impl Occupied {
    /// Chooses the best of `places` and marks it as occupied. In order of importance, a place
    /// should be inside the diagram, cover no text, and cover as little of the arrows as possible.
    /// The first place wins a tie.
    pub(super) fn take<const N: usize>(&mut self, places: [Area; N]) -> Area {
        let harm = |place: &Area| {
            let is_outside = place.left < 0.0 || place.left + place.width > self.width;
            let texts = self.areas.iter().filter(|area| area.overlaps(place));
            let arrows: f64 = self.arrows.iter().map(|arrow| place.covers(*arrow)).sum();
            (is_outside, texts.count(), arrows as u64)
        };
        let best = places.into_iter().min_by_key(harm);
        let best = best.expect("a label has a possible place");
        self.areas.push(best);
        best
    }
}

#[cfg(test)]
mod tests {
    use super::{Area, Occupied};

    fn at(left: f64, top: f64) -> Area {
        Area {
            left,
            top,
            width: 40.0,
            height: 10.0,
        }
    }

    #[test]
    fn a_label_avoids_arrows_then_other_labels_and_stays_inside() {
        let mut drawing = Occupied {
            width: 100.0,
            arrows: vec![((0.0, 5.0), (100.0, 5.0)), ((90.0, 0.0), (90.0, 50.0))],
            areas: Vec::new(),
        };
        let outside = at(70.0, 60.0);
        let on_the_arrow = at(0.0, 0.0);
        let free = at(0.0, 20.0);
        assert_eq!(drawing.take([outside, on_the_arrow, free]), free);
        assert_eq!(drawing.take([outside, free, on_the_arrow]), on_the_arrow);
    }

    #[test]
    fn of_places_that_hide_nothing_the_first_is_taken() {
        let mut drawing = Occupied {
            width: 100.0,
            arrows: vec![((0.0, 30.0), (100.0, 90.0))],
            areas: Vec::new(),
        };
        assert_eq!(drawing.take([at(50.0, 40.0), at(0.0, 0.0)]), at(50.0, 40.0));
    }
}
