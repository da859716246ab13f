import { savePreference, readPreference } from "./preferences.ts";

export type Language = "en" | "zh";

/** The UI language: the user's choice, or else the browser's preference. It is fixed until the page is reloaded. */
export const language: Language = languageOf(readPreference("language") ?? browserLanguage());
/** The locale for dates and numbers. It keeps the browser's regional variant if that matches the UI language. */
export const locale = language === languageOf(browserLanguage()) ? browserLanguage() : language;

export function languageOf(tag: string): Language {
  return /^zh\b/i.test(tag) ? "zh" : "en";
}

/** Reloads the page, so that texts computed at startup change too. The URL, and therefore the current view, is preserved. */
export function switchLanguage(): void {
  savePreference("language", language === "en" ? "zh" : "en");
  location.reload();
}

/** Selects the texts for the current language. The English texts define the keys, and the Chinese texts must have all of them. */
export function catalogue<Texts>(texts: Readonly<Record<Language, Texts>>): Texts {
  return texts[language];
}

/** Whether the locale groups digits in threes with commas and uses a decimal point. */
const isPlain = /^(zh|en(-(US|GB|AU|CA|NZ|IE))?$)/i.test(locale);

/**
 * Formats a number for the locale, with at most two decimals. For locales that write numbers as 1,234.56, this function does not
 * use `Intl`, whose first call takes 20 ms and would noticeably delay the first rows on the page.
 */
export function numberText(value: number): string {
  if (!isPlain) return value.toLocaleString(locale, { maximumFractionDigits: 2 });
  const [whole = "", decimals] = String(Math.round(value * 100) / 100).split(".");
  const grouped = whole.replace(/\B(?=(\d{3})+$)/g, ",");
  return decimals === undefined ? grouped : `${grouped}.${decimals}`;
}

/** Formats a count in English: "1 agent", "2 agents". */
export function plural(amount: number, one: string, many = `${one}s`): string {
  return `${numberText(amount)} ${amount === 1 ? one : many}`;
}

/**
 * Returns the browser's language. When Marathon renders the first screen on the server, there is no browser. That code is built
 * once per language, and this function then returns the language of the build. Tests run in English.
 */
function browserLanguage(): string {
  const tag = typeof document === "undefined" ? (import.meta.env["VITE_LANGUAGE"] ?? "en") : navigator.language;
  return /^(en|zh)\b/i.test(tag) ? tag : "en";
}
