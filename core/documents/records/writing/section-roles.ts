/**
 * Finds the section in which a team writes a decision's context, the decision itself, and so on. When ctx writes a new
 * record, this puts the user's text under the team's own headings, such as "Background" for the context.
 */

import { classifyFieldName, isSummaryHeading, normalizeFieldName } from '../formats/field-names';
import { findHeadingLanguage } from './languages';
import type { Field, Outline, Section } from './outline';
import { getNameKey } from './style';

/**
 * Other names for these sections, in several languages, best first. They are too vague to classify a section when a
 * record is read, but good enough to choose where a new text goes.
 */
const LOOSE_NAMES: Readonly<Record<string, readonly RegExp[]>> = {
  context: [
    /\b(?:[ck]onte(?:x|ks)t|background|motivation|problem|ba[kg]grun|tausta|baglam|latar belakang|boi canh)/,
    /^(?:why|the issue|current (?:state|situation)|purpose|goals?|objectives?|question|description)\b/,
  ],
  decision: [
    /^(?:\w+ )?(?:decisions?|decided|decisiones|decisoes|entscheidungen)(?: made| taken| outcomes?| summary| statement)?$(?<!(?:related|previous|open|other) \w+)/,
    /^(?:beslut|paatos|karar|rozhodnut|рішення|keputusan|quyet|dontes|decizi)/,
    /^(?:(?:proposed|chosen|selected|recommended|the) (?:solution|design|approach|changes?|option|architecture)|recommendation|conclusion|what)$/,
  ],
  consequence: [
    /^(?!posit|negat)(?:\w+ )?(?:consequence|implication|konsekvens|seuraukset|sonuclar|dusledky|наслідки)/,
  ],
};

/** Drops a letter or Roman number before a name, and a remark or anchor after it: "II. Context (why)" is "Context". */
const toBareName = (name: string): string =>
  name.replace(/^(?:[IVX]+|[A-Z])[.)] /, '').replace(/(?<=.)(?:[:({]| [-–—] ).*/, '');

type NameTest = (name: string) => boolean;

/** Lists the ways in which a heading can fit a wanted name, from the same name down to a loose synonym. */
function listNameTests(wanted: string): NameTest[] {
  const key = getNameKey(wanted);
  const tests: NameTest[] = [
    (name) => normalizeFieldName(name) === normalizeFieldName(wanted),
    (name) => getNameKey(name) === key && normalizeFieldName(name).startsWith(key),
    (name) => getNameKey(name) === key,
  ];

  const loosePatterns = Object.hasOwn(LOOSE_NAMES, key) ? LOOSE_NAMES[key] : undefined;
  for (const pattern of loosePatterns ?? [])
    tests.push((name) => classifyFieldName(name) === undefined && pattern.test(normalizeFieldName(name)));
  return tests;
}

/** Finds the section with this name or meaning. The highest heading level wins, and within it the closest name. */
export function findSection(sections: readonly Section[], wanted: string): Section | undefined {
  const matches: Section[] = [];
  for (const fits of listNameTests(wanted))
    matches.push(...sections.filter(({ name }) => fits(name) || fits(toBareName(name))));
  return matches.sort((a, b) => a.heading.level - b.heading.level)[0];
}

/** Whether a field holds text. `Issue: #12` and `context: billing` don't mean what the sections of those names do. */
function holdsText({ name, value, form }: Field): boolean {
  if (form !== 'front matter' && !/^(?:issue|impact)$/i.test(name)) return true;
  return /^[|>]/.test(value) || (value.split(' ').length > 3 && !/\]\(|https?:|#\d/.test(value));
}

/** Finds the field with this name or meaning, such as `**Context:** …`. */
export function findTextField(fields: readonly Field[], wanted: string): Field | undefined {
  const candidates = fields.filter(holdsText);
  return listNameTests(wanted).flatMap((fits) => candidates.filter(({ name }) => fits(name)))[0];
}

/** Returns the heading for a section that the model lacks, such as "Consequences", in the neighbors' language. */
export function translateHeading(name: string, neighbors: readonly Outline[]): string {
  const names: Readonly<Record<string, string>> = findHeadingLanguage(neighbors)?.names ?? {};
  return Object.hasOwn(names, name) ? (names[name] ?? name) : name;
}

type MainSections = Record<'context' | 'decision', Section | undefined>;

/** Finds the context by its name. A section such as "Goals" is only a side note, so a rationale is preferred to it. */
function findNamedContext(sections: readonly Section[]): Section | undefined {
  const context = findSection(sections, 'context');
  const isSideNote = /^(?:goals?|objectives?|additional)\b/i.test(context?.name ?? '');
  if (!isSideNote) return context;
  return findSection(sections, 'rationale') ?? context;
}

/** Finds a first section that leads straight to the decision. Whatever a team calls it, it states the problem. */
function findLeadIn(sections: readonly Section[], decision: Section | undefined): Section | undefined {
  const [first, second] = sections;
  if (first === undefined || decision === undefined || second !== decision) return undefined;

  const hasOtherRole =
    isSummaryHeading(first.name) ||
    classifyFieldName(first.name) !== undefined ||
    /option|alternativ|content/i.test(first.name);
  return hasOtherRole ? undefined : first;
}

/** In any language, a record starts with the problem, and ends with the decision and its consequences. */
function guessByPosition(sections: readonly Section[]): MainSections {
  const topSections = sections.filter(({ heading }) => heading.level === sections[0]?.heading.level);
  const hasConsequences = topSections.length > 2;
  return { context: topSections[0], decision: topSections.at(hasConsequences ? -2 : -1) };
}

/**
 * Finds the sections that get a new record's context and its decision.
 * @param sections the sections with prose, as opposed to facts such as the status
 */
export function findMainSections(sections: readonly Section[]): MainSections {
  const summary = sections.find(({ name }) => isSummaryHeading(name));
  const decision = findSection(sections, 'decision') ?? summary ?? findSection(sections, 'design');
  const context = findNamedContext(sections);
  if (context !== undefined) return { context, decision };

  const isKnownLanguage = sections.some(({ name }) => classifyFieldName(name) ?? /option|alternativ/i.test(name));
  if (decision === undefined && !isKnownLanguage) return guessByPosition(sections);

  const substitute = findLeadIn(sections, decision) ?? findSection(sections, 'rationale') ?? summary;
  return { context: substitute, decision };
}
