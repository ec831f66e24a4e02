// SPDX-License-Identifier: BSL-1.0

/** One change of a text. All positions are those of JavaScript strings. */
export type Step = [at: number, removed: number, inserted: string];
/** Characters with a mark. Marks with one name do not overlap. Text that is typed at the end of one that `grows` gets it, too. */
export interface Mark { from: number; to: number; name: string; value: string; grows: boolean }
/** A person at another page, and their selection. */
export interface Person { key: string; name: string; from: number; to: number }

/** An EventTarget with these events. */
export interface Emits<Events> extends EventTarget {
  addEventListener<Type extends keyof Events>(type: Type, listener: (event: Events[Type]) => void, options?: AddEventListenerOptions): void;
  addEventListener(type: string, listener: EventListenerOrEventListenerObject | null, options?: AddEventListenerOptions | boolean): void;
  removeEventListener<Type extends keyof Events>(type: Type, listener: (event: Events[Type]) => void): void;
  removeEventListener(type: string, listener: EventListenerOrEventListenerObject | null, options?: EventListenerOptions | boolean): void;
}

/** A text that many people edit at once: that of a node, of a space, or within a document. */
export interface PlainText extends Emits<{
  /** The text has changed: by `own` steps of `edit` or `apply` on this page, or by other `steps`. `cursor` is the place of an undo. */
  change: CustomEvent<{ steps: Step[]; own: Step[]; cursor?: number }>;
  /** `others` may have changed. */
  people: Event;
  /** `marks` may have changed. */
  marks: Event;
}> {
  readonly value: string;
  /** By position. */
  readonly marks: Mark[];
  readonly others: Person[];

  /** Waits until the text has arrived. */
  ready(): Promise<void>;
  /** Replaces a part of the text. If the edit does not fit, a space throws, and a node has the event "refused". */
  edit(at: number, removed: number, inserted: string): void;
  /**
   * Makes several edits, one after the other, or refuses all. Words that one of them removes and another inserts keep their marks. With
   * `moves`, that also holds between two calls, as for cut and paste.
   */
  apply(steps: Step[], options?: { moves?: boolean }): void;
  /** Undoes or repeats the last step of this page. */
  undo(): void;
  redo(): void;
  /** Shows others the selection at this page. */
  select(from: number, to: number): void;
  /** Keeps back the changes of others, for example during a composition. */
  hold(held: boolean): void;
  /** Ends what one call of `text` has begun. After the last one, the page stops following the text. Its changes are still sent. */
  close(): void;
  /** For bindings: keeps the text open, whoever closes it. Returns a function that ends this, and takes the cursor of this page away. */
  bind(): () => void;
}

/** One that can have marks. */
export interface EditedText extends PlainText {
  /** Gives characters a mark. The program has to share the text as a `hearsay::common::text`. One that `joins` the last step is undone with it. */
  mark(from: number, to: number, name: string, options?: { value?: string; grows?: boolean; joins?: boolean }): void;
  unmark(from: number, to: number, name: string, options?: { joins?: boolean }): void;
}

/** The text of a node. The page keeps each edit and mark until the node has it. */
export interface Text extends EditedText {
  /** How many characters the text can have, and how many still fit. */
  readonly most: number;
  readonly room: number;
  /** Whether edits are on their way to the node. */
  readonly sending: boolean;
  select(from: number, to: number): Promise<void>;
  /** The same for all calls. */
  leave(): void;
}
