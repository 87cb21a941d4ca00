//! `Sheet`: an image that is filled from top to bottom with headings, pictures, verdicts and notes.

mod comparison;
mod steps;
mod verdicts;

pub use comparison::{Lane, SidePicture};
pub use steps::{Content, RING_SIZE, SheetStep, describe_symbols};
use verdicts::paint_list;
pub use verdicts::{RequestError, Tone, Verdict};

use super::geometry::{Point, Size};
use super::palette::Role;
use super::pods::shapes::{Font, NAME, NOTE};
use super::scene::{Anchor, Scene};
use super::wrapping::wrap;

/// As wide as the column of a typical docs site.
pub const WIDTH: f64 = 700.0;
pub const MARGIN: f64 = 22.0;
const GAP: f64 = 12.0;
const CREDIT: &str = "Simulated by Ringside";

#[derive(Debug, Clone)]
pub struct Picture {
    pub scene: Scene,
    pub size: Size,
    /// Its text alternative.
    pub title: String,
}

pub struct Sheet {
    scene: Scene,
    width: f64,
    /// Where the next part goes.
    y: f64,
}

impl Sheet {
    pub fn new(width: f64, ground: Role) -> Self {
        let mut scene = Scene::default();
        scene.ground = ground;
        Self { scene, width, y: MARGIN - 4.0 }
    }

    pub fn finish(self, title: String) -> Picture {
        let size = Size { width: self.width, height: (self.y + MARGIN - 6.0).ceil() };
        Picture { scene: self.scene, size, title }
    }

    fn inner_width(&self) -> f64 {
        self.width - 2.0 * MARGIN
    }

    /// `lead` stands between the two, and may be empty.
    pub fn add_heading(&mut self, title: &str, lead: &str, subtitle: &str) {
        self.add_paragraph(title, Font { size: 22.0, ..NAME });
        self.add_paragraph(lead, Font { size: 15.0, role: Role::Ink, ..NOTE });
        self.add_paragraph(subtitle, Font { size: 13.0, ..NOTE });
    }

    pub fn add_picture(&mut self, Picture { scene, size, .. }: &Picture) {
        self.scene.insert(scene, Point::new((self.width - size.width) / 2.0, self.y + 8.0), Size::default());
        self.y += size.height + 8.0;
    }

    pub fn add_verdicts(&mut self, verdicts: &[Verdict]) {
        let width = self.inner_width().min(420.0);
        let corner = Point::new((self.width - width) / 2.0, self.y + GAP);
        self.y += GAP + paint_list(verdicts, corner, Size { width, height: 0.0 }, &mut self.scene);
    }

    pub fn add_text(&mut self, text: &str) {
        self.y += GAP + 6.0;
        self.add_paragraph(text, Font { size: 13.0, role: Role::Ink, ..NOTE });
        self.y -= GAP;
    }

    /// The credit stands at the right of the last line, or below it.
    pub fn add_notes(&mut self, text: &str) {
        let font = Font { anchor: Anchor::End, ..NOTE };
        self.y += 18.0;
        self.add_paragraph(text, NOTE);
        let last_width = wrap(text, NOTE, self.inner_width()).last().map(|line| NOTE.width(line));
        if last_width.is_none_or(|width| width + font.width(CREDIT) + GAP > self.inner_width()) {
            self.y += line_height(NOTE);
        }
        font.write(
            CREDIT,
            Point::new(self.width - MARGIN, self.y - line_height(NOTE) / 2.0),
            &mut self.scene,
        );
    }

    fn add_paragraph(&mut self, text: &str, font: Font) {
        for line in wrap(text, font, self.inner_width()) {
            font.write(&line, Point::new(MARGIN, self.y + line_height(font) / 2.0), &mut self.scene);
            self.y += line_height(font);
        }
    }
}

fn line_height(font: Font) -> f64 {
    (font.size * 1.4).round()
}
