// Answers with what Lucene finds, using the parser that Neo4j uses. The fields of a line stand between tabs, and texts are
// UTF-8 in hexadecimal. Each line gets one line of output.
//
//   index ANALYZER    begins an index with the fields "a" and "b"
//   add TEXT TEXT     adds a document. They count from 0
//   find QUERY        answers DOCUMENT:SCORE for each hit, or "refused"

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.document.*;
import org.apache.lucene.index.*;
import org.apache.lucene.queryparser.classic.*;
import org.apache.lucene.search.*;
import org.apache.lucene.store.ByteBuffersDirectory;

public class Search {
    static final String[] FIELDS = {"a", "b"};

    Analyzer analyzer;
    IndexWriter writer;
    IndexSearcher searcher;

    static String text(String hex) {
        return new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
    }

    String index(String name) throws Exception {
        analyzer = Oracle.analyzer(name);
        writer = new IndexWriter(new ByteBuffersDirectory(), new IndexWriterConfig(analyzer));
        searcher = null;
        return "";
    }

    String add(String[] line) throws Exception {
        Document document = new Document();
        for (int field = 0; field < FIELDS.length; field++) {
            document.add(new TextField(FIELDS[field], text(line[1 + field]), Field.Store.NO));
        }
        writer.addDocument(document);
        return "";
    }

    String find(String string) throws Exception {
        if (searcher == null) searcher = new IndexSearcher(DirectoryReader.open(writer));
        MultiFieldQueryParser parser = new MultiFieldQueryParser(FIELDS, analyzer);
        parser.setAllowLeadingWildcard(true);
        Query query;
        try {
            query = parser.parse(string);
        } catch (ParseException | IllegalArgumentException refusal) {
            return "refused";
        }
        List<String> hits = new ArrayList<>();
        for (ScoreDoc hit : searcher.search(query, 10_000).scoreDocs) hits.add(hit.doc + ":" + hit.score);
        return String.join(" ", hits);
    }

    public static void main(String[] arguments) throws Exception {
        Search search = new Search();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] fields = line.split("\t", -1);
            System.out.println(switch (fields[0]) {
                case "index" -> search.index(fields[1]);
                case "add" -> search.add(fields);
                default -> search.find(text(fields[1]));
            });
        }
    }
}
