package shop;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import milena.testkit.junit5.MilenaTest;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;

/** An annotation of one's own. */
@Retention(RetentionPolicy.RUNTIME)
@SpringBootTest
@Import(Books.class)
@MilenaTest(topics = {"orders:3", "bills"})
@interface ShopTest {}
