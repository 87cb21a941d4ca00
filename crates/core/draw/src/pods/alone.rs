//! Pod cards outside the Pods view, as small pictures that a page lays out.

use super::picture::PodCard;
use crate::geometry::{Point, Size};
use crate::ring::Rect;
use crate::scene::Scene;
use crate::svg::{SvgColours, render_svg};

impl PodCard {
    pub fn to_svg(&self) -> String {
        const SIZE: Size = Size { width: 160.0, height: 124.0 };

        let mut scene = Scene::default();
        let frame = Rect::new(Point::new(1.0, 1.0), SIZE.width - 2.0, SIZE.height - 2.0);
        self.paint(frame, frame, &mut scene);
        let title = format!("{}: {}, {}", self.name, self.status.label(), self.entry_label());
        render_svg(&scene, SIZE, &title, SvgColours::OfPage)
    }

    pub fn emblem_svg(&self) -> String {
        let mut scene = Scene::default();
        self.paint_emblem(Point::new(24.0, 24.0), 23.0, &mut scene);
        render_svg(&scene, Size { width: 48.0, height: 48.0 }, &self.name, SvgColours::OfPage)
    }
}
