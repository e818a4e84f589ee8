/** Which guides and images readers must get, whatever happens to nodes and indexes. This imports nothing from the product. */

/** Each page's shared lines, by its name. */
export type Pages = ReadonlyMap<string, readonly string[]>;

/** What an operator did to a page, as the audit log has it. */
export interface Mark {
  readonly command: 'hide' | 'redact' | 'unhide';
  readonly name: string;
}

/** Returns the name that a page had at first: `page3` for `page3-moved`. */
export const toFirstName = (name: string): string => name.split('-')[0] ?? name;

export class GuideModel {
  published: Pages;
  /** The lines that each page had when it was hidden. */
  readonly hidden: Map<string, readonly string[]>;
  private readonly redacted: Map<string, readonly string[]>;
  /** The withheld pages whose image the hub can't know. */
  private readonly withoutImage = new Set<string>();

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

  withhold(command: 'hide' | 'redact', name: string): void {
    (command === 'hide' ? this.hidden : this.redacted).set(name, this.published.get(name) ?? []);
    this.published = new Map([...this.published].filter(([other]) => other !== name));
  }

  /** Repeats a mark after a restore. The audit log has no text, and the image is known only from the page's file. */
  replay({ command, name }: Mark, tip: Pages): void {
    if (command === 'unhide') {
      this.hidden.delete(name);
      return;
    }
    this.withhold(command, name);
    if (![...tip.keys()].map(toFirstName).includes(name)) this.withoutImage.add(name);
  }

  isMarked(name: string): boolean {
    return this.hidden.has(name) || this.redacted.has(name);
  }

  /** Whether another page may show a copy of this page's image. */
  mayShowImage(name: string): boolean {
    return !this.isMarked(name) || this.withoutImage.has(name);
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
