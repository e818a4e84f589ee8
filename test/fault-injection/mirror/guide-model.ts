/** Which guides and images readers must get, whatever happens to nodes and indexes. This imports nothing from the product. */

/** Each page's shared lines, by its name. */
export type Pages = ReadonlyMap<string, readonly string[]>;

/** What an operator did to a page, as the audit log has it. */
export interface Mark {
  readonly command: 'hide' | 'redact' | 'unhide';
  readonly name: string;
  /** The lines that readers had in it. */
  readonly lines: readonly string[];
}

/** Returns the name that a page had at first: `page3` for `page3-moved`. */
export const toFirstName = (name: string): string => name.split('-')[0] ?? name;

export class GuideModel {
  published: Pages;
  /** The lines that each page had when it was hidden. */
  readonly hidden: Map<string, readonly string[]>;
  private readonly redacted: Map<string, readonly string[]>;

  constructor(other?: GuideModel) {
    this.published = other?.published ?? new Map();
    this.hidden = new Map(other?.hidden);
    this.redacted = new Map(other?.redacted);
  }

  /** A page may have a withheld line only if it had that line in the version that readers have. */
  runPass(tip: Pages): void {
    const mayPublish = (name: string, lines: readonly string[]): boolean =>
      !this.isMarked(toFirstName(name)) &&
      lines.every((line) => !this.isWithheld(line) || this.published.get(name)?.includes(line));
    this.published = new Map([...tip].filter(([name, lines]) => mayPublish(name, lines)));
  }

  apply({ command, name, lines }: Mark): void {
    if (command === 'unhide') {
      this.hidden.delete(name);
      return;
    }
    (command === 'hide' ? this.hidden : this.redacted).set(name, lines);
    this.published = new Map([...this.published].filter(([other]) => other !== name));
  }

  isMarked(name: string): boolean {
    return this.hidden.has(name) || this.redacted.has(name);
  }

  listKept(): readonly { readonly name: string; readonly line: string }[] {
    return [...this.published].flatMap(([name, lines]) =>
      lines.filter((line) => this.isWithheld(line)).map((line) => ({ name, line })),
    );
  }

  private isWithheld(line: string): boolean {
    return [...this.hidden.values(), ...this.redacted.values()].some((lines) => lines.includes(line));
  }
}
