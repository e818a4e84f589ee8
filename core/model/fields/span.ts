/** A range of offsets in a text. */
export interface Span {
  readonly start: number;
  /** The exclusive end offset. */
  readonly end: number;
}
