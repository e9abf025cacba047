// Answers with what Lucene's analyzers do. Each line of the input is NAME, MODE and a text, between tabs. Each gets one
// line of output. Texts and terms are UTF-8 in hexadecimal.
//
//   terms   POSITION:TERM for each term
//   normal  the text as a pattern or a bound
//   stop    the stop words, sorted

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.lucene.analysis.*;
import org.apache.lucene.analysis.core.*;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.fi.FinnishAnalyzer;
import org.apache.lucene.analysis.fr.FrenchAnalyzer;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.nl.DutchAnalyzer;
import org.apache.lucene.analysis.standard.*;
import org.apache.lucene.analysis.tokenattributes.*;

public class Oracle {
    static final CharArraySet ENGLISH = EnglishAnalyzer.ENGLISH_STOP_WORDS_SET;
    static final String LANGUAGES = """
        ar.Arabic hy.Armenian eu.Basque bn.Bengali br.Brazilian bg.Bulgarian ca.Catalan cjk.CJK cz.Czech da.Danish
        nl.Dutch en.English et.Estonian fi.Finnish fr.French gl.Galician de.German el.Greek hi.Hindi hu.Hungarian
        id.Indonesian ga.Irish it.Italian lv.Latvian lt.Lithuanian no.Norwegian fa.Persian pt.Portuguese ro.Romanian
        ru.Russian ckb.Sorani es.Spanish sv.Swedish th.Thai tr.Turkish""";

    /** The analyzer that Neo4j has under this name. */
    static Analyzer analyzer(String name) throws Exception {
        return switch (name) {
            case "standard-no-stop-words" -> new StandardAnalyzer(CharArraySet.EMPTY_SET);
            case "standard" -> new StandardAnalyzer(ENGLISH);
            case "standard-folding" -> new FoldingAnalyzer();
            case "classic" -> new ClassicAnalyzer();
            case "simple" -> new SimpleAnalyzer();
            case "stop" -> new StopAnalyzer(ENGLISH);
            case "keyword" -> new KeywordAnalyzer();
            case "whitespace" -> new WhitespaceAnalyzer();
            case "unicode_whitespace" -> new UnicodeWhitespaceAnalyzer();
            case "url_or_email", "url", "email" -> new UAX29URLEmailAnalyzer();
            // Lucene 9, which Neo4j 5 has, corrected these two stop lists.
            case "french" -> new FrenchAnalyzer(
                changed(FrenchAnalyzer.getDefaultStopSet(), "as aura auras avions est fût sommes son été étés", ""));
            case "finnish" -> new FinnishAnalyzer(
                changed(FinnishAnalyzer.getDefaultStopSet(), "tuotä tallä", "tuota tällä"));
            default -> language(name);
        };
    }

    static CharArraySet changed(CharArraySet original, String removed, String added) {
        Set<String> words = new HashSet<>(List.of(added.split(" ")));
        for (Object word : original) words.add(new String((char[]) word));
        words.removeAll(List.of(removed.split(" ")));
        return new CharArraySet(words, false);
    }

    static Analyzer language(String name) throws Exception {
        for (String language : LANGUAGES.split("\\s+")) {
            if (language.toLowerCase(Locale.ROOT).endsWith("." + name)) {
                Class<?> type = Class.forName("org.apache.lucene.analysis." + language + "Analyzer");
                return (Analyzer) type.getConstructor().newInstance();
            }
        }
        throw new IllegalArgumentException("Lucene has no analyzer " + name);
    }

    static class FoldingAnalyzer extends StopwordAnalyzerBase {
        FoldingAnalyzer() {
            super(ENGLISH);
        }

        @Override
        protected TokenStreamComponents createComponents(String field) {
            Tokenizer words = new StandardTokenizer();
            TokenStream folded = new org.apache.lucene.analysis.LowerCaseFilter(new ASCIIFoldingFilter(words));
            return new TokenStreamComponents(words, new org.apache.lucene.analysis.StopFilter(folded, stopwords));
        }

        @Override
        protected TokenStream normalize(String field, TokenStream whole) {
            return new org.apache.lucene.analysis.LowerCaseFilter(whole);
        }
    }

    static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    static List<String> terms(Analyzer analyzer, String text) throws Exception {
        List<String> terms = new ArrayList<>();
        try (TokenStream stream = analyzer.tokenStream("", text)) {
            CharTermAttribute term = stream.addAttribute(CharTermAttribute.class);
            PositionIncrementAttribute increment = stream.addAttribute(PositionIncrementAttribute.class);
            int position = -1;
            stream.reset();
            while (stream.incrementToken()) {
                position += increment.getPositionIncrement();
                terms.add(position + ":" + hex(term.toString()));
            }
            stream.end();
        }
        return terms;
    }

    static List<String> stopWords(Analyzer analyzer) {
        CharArraySet words = CharArraySet.EMPTY_SET;
        if (analyzer instanceof StopwordAnalyzerBase base) words = base.getStopwordSet();
        if (analyzer instanceof DutchAnalyzer) words = DutchAnalyzer.getDefaultStopSet();
        // Lucene loads the comments and the empty lines of some lists as words.
        return words.stream()
            .map(word -> new String((char[]) word))
            .filter(word -> !word.isEmpty() && !word.startsWith("#"))
            .map(Oracle::hex)
            .sorted()
            .toList();
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, Analyzer> analyzers = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] fields = line.split("\t", -1);
            if (!analyzers.containsKey(fields[0])) analyzers.put(fields[0], analyzer(fields[0]));
            Analyzer analyzer = analyzers.get(fields[0]);
            String text = new String(HexFormat.of().parseHex(fields[2]), StandardCharsets.UTF_8);
            List<String> answer = switch (fields[1]) {
                case "terms" -> terms(analyzer, text);
                case "normal" -> List.of(hex(analyzer.normalize("", text).utf8ToString()));
                default -> stopWords(analyzer);
            };
            System.out.println(String.join(" ", answer));
        }
    }
}
